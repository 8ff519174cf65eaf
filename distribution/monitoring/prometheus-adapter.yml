# SPDX-License-Identifier: Apache-2.0
#
# Values for the Helm chart prometheus-adapter: the metrics of the chart's autoscaler. Prometheus must read each gateway
# at least every 15 seconds, with adminToken, and add the labels "namespace" and "pod".
rules:
  custom:
    - seriesQuery: 'mqtt_event_loop_cpu_ms_total{namespace!="",pod!=""}'
      resources:
        overrides:
          namespace: {resource: namespace}
          pod: {resource: pod}
      name: {as: mqtt_event_loop_utilization}
      metricsQuery: >-
        sum by (<<.GroupBy>>) (rate(mqtt_event_loop_cpu_ms_total{<<.LabelMatchers>>}[1m])) / 1000
        / sum by (<<.GroupBy>>) (mqtt_event_loops{<<.LabelMatchers>>})
    - seriesQuery: 'mqtt_connections{namespace!="",pod!=""}'
      resources:
        overrides:
          namespace: {resource: namespace}
          pod: {resource: pod}
      name: {as: mqtt_connections}
      metricsQuery: max by (<<.GroupBy>>) (mqtt_connections{<<.LabelMatchers>>})
