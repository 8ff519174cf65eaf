# SPDX-License-Identifier: Apache-2.0
#
# The manual as a site with a search: see "Change the documentation" in CONTRIBUTING.md. The navigation follows docs/README.md.
site_name: RocketMQ MQTT
site_dir: target/manual
dev_addr: 127.0.0.1:8000
strict: true
use_directory_urls: false # example/Thermostat.java is a file and a page
hooks: [style/mkdocs_hooks.py]
extra_css: [site.css]

theme:
  name: material
  font: false # fonts would come from another host
  features: [navigation.footer, content.code.copy, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

plugins:
  - search:
      lang: [en, zh]
      separator: '[\s\u200b\-,:!=\[\]()"`/，。：；、（）]+|\.(?!\d)'

markdown_extensions:
  - toc: {permalink: true}
  - tables
  - pymdownx.highlight
  - pymdownx.superfences

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
