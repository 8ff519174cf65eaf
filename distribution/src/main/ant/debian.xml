<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Writes files of the Debian package. -->
<project name="debian">
  <!-- The units of the archive, with the folders of the package. -->
  <target name="units">
    <copy todir="target/debian/units" encoding="UTF-8" overwrite="true">
      <fileset dir="systemd"/>
      <filterchain>
        <replacestring from="/opt/rocketmq-mqtt" to="/usr/share/rocketmq-mqtt"/>
        <!-- During an upgrade, the API writes users and tokens to their files. -->
        <replacestring from="ProtectSystem=full" to="ProtectSystem=full&#10;ReadWritePaths=/etc/rocketmq-mqtt"/>
      </filterchain>
    </copy>
  </target>

  <target name="man">
    <mkdir dir="target/debian"/>
    <gzip src="debian/rocketmq-mqtt.1" destfile="target/debian/rocketmq-mqtt.1.gz"/>
  </target>
</project>
