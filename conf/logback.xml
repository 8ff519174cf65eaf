<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- The log of a gateway or a metadata member. The scripts set ${mqtt.role}, ${mqtt.logs} and ${mqtt.log.console}. Changes apply within a minute. -->
<configuration scan="true" scanPeriod="60 seconds">
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <!-- At most 20 files of 50 MB: 1 GB. The class is Logback's RollingFileAppender, but does not wait for a disk that hangs. -->
  <appender name="FILE" class="org.apache.rocketmq.mqtt.launcher.process.LogFile">
    <file>${mqtt.logs:-logs}/${mqtt.role:-gateway}.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${mqtt.logs:-logs}/${mqtt.role:-gateway}.%d{yyyy-MM-dd}.%i.log.gz</fileNamePattern>
      <maxFileSize>50MB</maxFileSize>
      <maxHistory>30</maxHistory>
      <totalSizeCap>1GB</totalSizeCap>
    </rollingPolicy>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{1} %msg%n</pattern>
    </encoder>
  </appender>

  <!-- Only with the option foreground of the scripts, for containers -->
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${mqtt.log.console:-OFF}</level>
    </filter>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{1} %msg%n</pattern>
    </encoder>
  </appender>

  <!-- Loggers of the RocketMQ client -->
  <logger name="RocketmqClient" level="WARN"/>
  <logger name="RocketmqRemoting" level="WARN"/>
  <logger name="RocketmqCommon" level="WARN"/>
  <logger name="RocketmqTools" level="WARN"/>
  <logger name="org.apache.rocketmq" level="WARN"/>
  <logger name="org.apache.rocketmq.mqtt" level="INFO"/>
  <!-- Loggers of the Raft library. INFO shows elections. The gateway itself logs requests to the metadata that fail -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.client" level="OFF"/>
  <!-- Errors here are normal while a member joins a group -->
  <logger name="org.apache.ratis.grpc.server.GrpcAdminProtocolService" level="ERROR"/>
  <logger name="org.apache.ratis.grpc.server.GrpcServerProtocolService" level="ERROR"/>
  <!-- Warns when a command such as "members verify" ends -->
  <logger name="org.apache.ratis.grpc.server.GrpcClientProtocolService" level="ERROR"/>
  <!-- Warns for each entry while a member is away. The gateways name that member in /readyz -->
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="ERROR"/>
  <!-- Warns for each connection that is given up while a member is cut off -->
  <logger name="org.apache.ratis.grpc.GrpcUtil" level="ERROR"/>
  <!-- Warn of each short pause on a busy host -->
  <logger name="org.apache.ratis.util.JvmPauseMonitor" level="ERROR"/>
  <logger name="org.apache.ratis.server.impl.FollowerState" level="ERROR"/>
  <!-- The gateway itself logs a failed start -->
  <logger name="org.springframework" level="ERROR"/>

  <root level="INFO">
    <appender-ref ref="FILE"/>
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
