<!-- Think hard before changing this file: it is the module graph of docs/internals/architecture.md, and every line opens a door that is hard to shut again. -->
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!--
  Main sources only (tests: import-control-test.xml). What is not allowed is forbidden. A package inherits the rules of its parents;
  the nearest package that says something about an import decides, and in one package the first rule that fits decides. RocketMQ's own
  packages share our prefix org.apache.rocketmq: a module may therefore name RocketMQ only after it has named, and shut, ".mqtt".
-->
<import-control pkg="org.apache.rocketmq.mqtt">
  <allow pkg="java"/>
  <allow pkg="javax.crypto"/>
  <allow pkg="javax.net"/>
  <allow pkg="javax.security"/>
  <allow pkg="org.jspecify.annotations"/>
  <allow pkg="org.slf4j"/>

  <!-- Values, ports, runtime. No Netty, RocketMQ, Raft, JSON. -->
  <subpackage name="common">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
  </subpackage>

  <!-- The MQTT side: a line that touches a Netty type lives here. -->
  <subpackage name="cs">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.cs"/>
    <allow pkg="io.netty"/>

    <subpackage name="memory">
      <allow pkg="com.github.benmanes.caffeine.cache"/>
    </subpackage>

    <!-- Bans and rates by address and client. -->
    <subpackage name="guard">
      <allow pkg="com.sun.management"/>
      <allow pkg="com.github.benmanes.caffeine.cache"/>
    </subpackage>

    <!-- Tokens, hashes of passwords, answers in JSON, names of certificates; what they were is remembered for a while. -->
    <subpackage name="auth">
      <allow pkg="com.nimbusds"/>
      <allow pkg="com.password4j"/>
      <allow pkg="com.google.gson"/>
      <allow pkg="com.github.benmanes.caffeine.cache"/>
      <allow pkg="javax.naming"/>
    </subpackage>

    <!-- The name in the certificate of another server. -->
    <subpackage name="bridge">
      <allow pkg="javax.naming"/>
    </subpackage>
  </subpackage>

  <!-- A second protocol on the connections, groups and publishing of cs. -->
  <subpackage name="amqp">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.cs"/>
    <allow pkg="org.apache.rocketmq.mqtt.amqp"/>
    <allow pkg="io.netty"/>
    <allow pkg="com.rabbitmq.client"/>
    <allow pkg="com.google.gson"/>
  </subpackage>

  <!-- The RocketMQ side: a line that touches a RocketMQ type lives here. -->
  <subpackage name="ds">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.ds"/>
    <disallow pkg="org.apache.rocketmq.mqtt"/>
    <allow pkg="org.apache.rocketmq.common"/>
    <allow pkg="com.google.gson"/>

    <subpackage name="internal">
      <allow pkg="io.netty.channel"/>
      <allow pkg="io.netty.util.concurrent"/>
      <allow class="com.google.common.base.Ticker"/>
    </subpackage>

    <!-- Counts by hash, for millions of first levels; the answers to a reader take turns. -->
    <subpackage name="backend">
      <allow pkg="com.google.common.cache"/>
      <allow class="com.google.common.util.concurrent.MoreExecutors"/>
      <allow pkg="com.google.common.hash"/>
      <allow pkg="io.netty.util.collection"/>
    </subpackage>

    <!-- The index of buckets that readers share. -->
    <subpackage name="bucket">
      <allow pkg="com.google.common.cache"/>
    </subpackage>

    <!-- The cache of entries that readers share. -->
    <subpackage name="fetch">
      <disallow pkg="org.apache.rocketmq.mqtt.ds.read"/>
      <allow pkg="com.google.common.cache"/>
    </subpackage>

    <!-- The cache of entries that were counted. -->
    <subpackage name="inspect">
      <allow pkg="com.google.common.cache"/>
    </subpackage>

    <!-- What is remembered of other gateways is limited. -->
    <subpackage name="peer">
      <allow pkg="com.google.common.cache"/>
    </subpackage>

    <!-- Event loops own the state of the sends. -->
    <subpackage name="send">
      <allow pkg="io.netty.util.concurrent"/>
      <allow pkg="com.google.common.cache"/>
      <allow class="com.google.common.base.Ticker"/>
    </subpackage>

    <!-- The only room that speaks RocketMQ's remoting. -->
    <subpackage name="broker">
      <allow pkg="org.apache.rocketmq.acl.common"/>
      <allow pkg="io.netty"/>
      <allow pkg="org.apache.rocketmq.remoting"/>
      <allow pkg="com.google.common"/>
      <allow pkg="org.apache.rocketmq.logging"/>
      <disallow pkg="org.apache.rocketmq.mqtt.ds.broker.pull"/>
      <disallow pkg="org.apache.rocketmq.mqtt.ds.broker.trial"/>

      <!-- Plug-ins use the classes of this package, so they cannot move. Each part is below or above all of them. -->
      <subpackage name="remoting">
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.remoting"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
      <subpackage name="topology">
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.remoting"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.topology"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
      <subpackage name="log">
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.remoting"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.topology"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.log"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
      <subpackage name="health">
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.remoting"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.health"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
      <subpackage name="queue">
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.queue"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
      <subpackage name="pull">
        <allow class="org\.apache\.rocketmq\.mqtt\.ds\.broker\.[A-Z].*" regex="true"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.remoting"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.queue"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.pull"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
      <subpackage name="trial">
        <allow class="org\.apache\.rocketmq\.mqtt\.ds\.broker\.[A-Z].*" regex="true"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.remoting"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.topology"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.health"/>
        <allow pkg="org.apache.rocketmq.mqtt.ds.broker.trial"/>
        <disallow pkg="org.apache.rocketmq.mqtt.ds.broker"/>
      </subpackage>
    </subpackage>
  </subpackage>

  <!-- Metadata. -->
  <subpackage name="meta">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.meta"/>

    <!-- The only room that knows what the tables are kept in. -->
    <subpackage name="state.storage">
      <allow pkg="org.rocksdb"/>
    </subpackage>

    <!-- The Raft library: its server here, its client in the next. -->
    <subpackage name="member">
      <allow pkg="org.apache.ratis"/>
    </subpackage>
    <subpackage name="client">
      <allow pkg="org.apache.ratis" local-only="true"/>
    </subpackage>
  </subpackage>

  <!-- The REST API: HTTP and JSON. -->
  <subpackage name="api">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.api"/>
    <allow pkg="io.netty"/>
    <allow pkg="com.google.gson"/>
    <allow pkg="picocli"/>

    <subpackage name="imports">
      <allow pkg="de.siegmar.fastcsv"/>
    </subpackage>
    <subpackage name="signin">
      <allow pkg="com.nimbusds"/>
    </subpackage>
  </subpackage>

  <!-- A RocketMQ name server and broker in one JVM: RocketMQ's server side, nothing of the gateway. -->
  <subpackage name="embedded">
    <allow pkg="org.apache.rocketmq.mqtt.embedded"/>
    <disallow pkg="org.apache.rocketmq.mqtt"/>
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="org.rocksdb"/>
    <allow class="com.sun.management.UnixOperatingSystemMXBean"/>
  </subpackage>

  <!-- The one composition root. -->
  <subpackage name="launcher">
    <allow pkg="org.apache.rocketmq.mqtt.common"/>
    <allow pkg="org.apache.rocketmq.mqtt.cs"/>
    <allow pkg="org.apache.rocketmq.mqtt.ds"/>
    <allow pkg="org.apache.rocketmq.mqtt.meta"/>
    <allow pkg="org.apache.rocketmq.mqtt.api"/>
    <allow pkg="org.apache.rocketmq.mqtt.amqp"/>
    <allow pkg="org.apache.rocketmq.mqtt.launcher"/>
    <allow pkg="picocli"/>
    <allow pkg="org.springframework"/>
    <allow pkg="io.micrometer"/>
    <allow pkg="ch.qos.logback"/>
    <allow class="io.netty.util.ResourceLeakDetector"/>

    <!-- Runs in the class loader of a broker. The build compiles it against RocketMQ's remoting alone. -->
    <subpackage name="hook">
      <allow pkg="org.apache.rocketmq.remoting"/>
    </subpackage>

    <!-- How many files the process may open. -->
    <subpackage name="config">
      <allow class="com.sun.management.UnixOperatingSystemMXBean"/>
    </subpackage>

    <!-- The bean adminServer passes connections to the REST API. -->
    <subpackage name="admin">
      <allow class="io.netty.channel.ChannelPipeline"/>
    </subpackage>
  </subpackage>

  <!-- Stands alone and proves the wire: client libraries, none of our modules. -->
  <subpackage name="example">
    <allow pkg="org.apache.rocketmq.mqtt.example"/>
    <disallow pkg="org.apache.rocketmq.mqtt"/>
    <allow pkg="org.apache.rocketmq.client"/>
    <allow pkg="org.apache.rocketmq.common"/>
    <allow pkg="org.apache.rocketmq.remoting.exception"/>
    <allow pkg="org.eclipse.paho"/>
    <allow pkg="com.hivemq.client"/>
    <allow pkg="com.rabbitmq.client"/>
    <allow pkg="com.sun.net.httpserver"/>
  </subpackage>

  <!-- Measures the others, so it may see them all. -->
  <subpackage name="bench">
    <allow pkg="org.apache.rocketmq"/>
    <allow pkg="io.netty"/>
    <allow pkg="org.HdrHistogram"/>
    <allow pkg="org.openjdk.jmh"/>
    <allow pkg="com.rabbitmq.client"/>

    <!-- One of its MQTT clients. -->
    <subpackage name="mqtt">
      <allow pkg="org.eclipse.paho"/>
    </subpackage>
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
