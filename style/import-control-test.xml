<!-- The test sources' door list: looser than import-control.xml, but cs, ds and meta do not see one another here either. -->
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<import-control pkg="org.apache.rocketmq.mqtt">
  <allow pkg="java"/>
  <allow pkg="javax"/>
  <allow pkg="org.jspecify.annotations"/>
  <allow pkg="org.slf4j"/>
  <allow pkg="ch.qos.logback"/>
  <allow pkg="org.junit.jupiter"/>
  <allow pkg="org.junit.platform"/>
  <allow pkg="org.assertj.core"/>
  <allow pkg="org.awaitility"/>
  <allow pkg="org.mockito"/>

  <subpackage name="common">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <subpackage name="http">
      <allow pkg="com.sun.net.httpserver"/>
    </subpackage>
    <subpackage name="wire">
      <allow class="jdk.net.ExtendedSocketOptions"/>
    </subpackage>
  </subpackage>

  <subpackage name="cs">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.cs"/>
    <allow pkg="io.netty"/>
    <allow pkg="com.hivemq.client"/>
    <allow pkg="org.eclipse.paho"/>
    <allow pkg="tech.kwik"/>
    <allow class="org.apache.rocketmq.mqtt.embedded.FreePorts"/>

    <!-- Looks for inputs that do harm. -->
    <subpackage name="hostile">
      <allow pkg="com.code_intelligence.jazzer.junit"/>
    </subpackage>

    <!-- Whoever makes tokens, and a service that is asked. -->
    <subpackage name="auth">
      <allow pkg="com.nimbusds"/>
      <allow pkg="com.password4j"/>
      <allow pkg="com.google.gson"/>
      <allow pkg="com.sun.net.httpserver"/>
    </subpackage>
  </subpackage>

  <subpackage name="amqp">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.cs"/>
    <allow pkg="org.apache.rocketmq.mqtt.amqp"/>
    <allow pkg="io.netty"/>
    <allow pkg="com.rabbitmq.client"/>
    <allow pkg="com.code_intelligence.jazzer.junit"/>
  </subpackage>

  <!-- A real broker, and the plain RocketMQ SDK beside it. -->
  <subpackage name="ds">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.ds"/>
    <allow pkg="org.apache.rocketmq.mqtt.embedded"/>
    <disallow pkg="org.apache.rocketmq.mqtt"/>
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="com.google.gson"/>
    <allow pkg="com.google.common"/>
    <!-- Event loops as clients have them, and the connections of a scripted server. -->
    <allow pkg="io.netty.channel"/>
    <allow class="io.netty.handler.ssl.SslHandler"/>
    <allow pkg="io.netty.util.concurrent"/>
    <subpackage name="webhook">
      <allow pkg="io.cloudevents"/>
      <allow pkg="com.sun.net.httpserver"/>
    </subpackage>
  </subpackage>

  <subpackage name="meta">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.meta"/>

    <!-- Whether two states are the same is seen in their tables. -->
    <subpackage name="state">
      <allow pkg="org.rocksdb"/>
    </subpackage>
    <subpackage name="member">
      <allow pkg="org.apache.ratis"/>
    </subpackage>
  </subpackage>

  <subpackage name="api">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.api"/>
    <allow pkg="io.netty"/>
    <allow pkg="com.google.gson"/>
    <allow pkg="com.nimbusds"/>
    <allow pkg="com.sun.net.httpserver"/>
  </subpackage>

  <subpackage name="embedded">
    <allow pkg="org.apache.rocketmq.mqtt.embedded"/>
    <disallow pkg="org.apache.rocketmq.mqtt"/>
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="org.rocksdb"/>
  </subpackage>

  <!-- Whole gateways against real clients. -->
  <subpackage name="launcher">
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="org.springframework"/>
    <allow pkg="io.micrometer"/>
    <allow pkg="io.netty"/>
    <allow pkg="com.google.gson"/>
    <allow pkg="com.hivemq.client"/>
    <allow pkg="org.eclipse.paho"/>
    <allow pkg="org.eclipse.tahu"/>
    <allow pkg="com.alibaba.mqtt.server"/>
    <allow pkg="com.rabbitmq.client"/>
    <allow pkg="com.sun.net.httpserver"/>

    <!-- The examples for containers are read as they are meant. -->
    <subpackage name="config">
      <allow pkg="org.yaml.snakeyaml"/>
    </subpackage>
    <subpackage name="monitoring">
      <allow pkg="org.yaml.snakeyaml"/>
    </subpackage>
  </subpackage>

  <subpackage name="example">
    <allow pkg="org.apache.rocketmq.mqtt.example"/>
    <allow class="org.apache.rocketmq.mqtt.common.file.FormerList"/>
    <disallow pkg="org.apache.rocketmq.mqtt"/>
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="org.eclipse.paho"/>
    <allow pkg="com.hivemq.client"/>
  </subpackage>

  <subpackage name="bench">
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="io.netty"/>
    <allow pkg="org.HdrHistogram"/>
    <allow pkg="org.openjdk.jmh"/>
    <allow pkg="com.rabbitmq.client"/>
  </subpackage>

  <!-- Runs the others, so it may see them all. -->
  <subpackage name="simulation">
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="io.netty"/>
    <allow pkg="ch.qos.logback"/>
    <allow pkg="com.google"/>
    <allow pkg="com.rabbitmq.client"/>
    <allow pkg="picocli"/>
  </subpackage>
</import-control>
