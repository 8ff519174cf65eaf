<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- The log of the embedded RocketMQ; bin/mqtt.sh sets ${mqtt.logs}. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <!-- At most 300 MB -->
  <appender name="FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${mqtt.logs:-logs}/embedded.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${mqtt.logs:-logs}/embedded.%d{yyyy-MM-dd}.%i.log.gz</fileNamePattern>
      <maxFileSize>50MB</maxFileSize>
      <maxHistory>7</maxHistory>
      <totalSizeCap>300MB</totalSizeCap>
    </rollingPolicy>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{1} %msg%n</pattern>
    </encoder>
  </appender>

  <!-- It warns twice a minute that there are no transactions to check. -->
  <logger name="RocketmqTransaction" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="FILE"/>
  </root>
</configuration>
