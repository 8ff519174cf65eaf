<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Layout is the formatter's business (spotless), nullness and bugs are Error Prone's. Here: who may see whom, and a few habits. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="charset" value="UTF-8"/>

  <!-- Where the rules about the Host do not apply. Tests, tools and examples: -->
  <module name="SuppressionSingleFilter">
    <property name="message" value="the Host"/>
    <property name="files" value="src.test.java|org.apache.rocketmq.mqtt.(bench|embedded|example|simulation|api.ctl)\b|\bmqtt-example\b"/>
  </module>
  <!-- The real host and its sockets: -->
  <module name="SuppressionSingleFilter">
    <property name="message" value="the Host"/>
    <property name="files" value="\b(Host|SystemHost|DaemonThreads|ThreadScheduler|PauseDetector|SocketIo|SystemNetwork)\.java$"/>
  </module>
  <!-- Files, certificates and HTTP, which are not simulated; keys of hash tables: -->
  <module name="SuppressionSingleFilter">
    <property name="message" value="from the Host"/>
    <property name="files" value="\b(AtomicFile|WatchedFiles|TlsIdentity|TrustStore|BlockingEndpoint|HttpServer|api.access.Token|SipHash)\.java$"/>
  </module>
  <!-- The start of a process, and commands: -->
  <module name="SuppressionSingleFilter">
    <property name="message" value="from the Host"/>
    <property name="files" value="\b(Launch|HostedLaunch|InsideBroker|GatewayHook|LogFile|WarmUp|MemberSettings|PasswdRequests|Restore)\.java$"/>
  </module>
  <!-- The launcher, and signatures without a Host that plug-ins use: -->
  <module name="SuppressionSingleFilter">
    <property name="message" value="the Host as"/>
    <property name="files" value="mqtt.launcher\b|\b(Api|ApiPorts|History|Will|UnreadMessages|ReplyProofs|Ports|AuthenticatorChain|ClientLoops|MqttServer|DataServer|Cluster|InterruptedSends|Metadata)\.java$"/>
  </module>
  <!-- Deprecated signatures without a Host, for plug-ins of format 3: -->
  <module name="SuppressionSingleFilter">
    <property name="message" value="the Host as"/>
    <property name="files" value="\b(Permissions|DeliveryMeters|EventLoopDelivery|GroupMessage|OverloadMonitor|ConnectionRegistry|NodeServices|SessionMeters|EventPublisher)\.java$"/>
  </module>

  <module name="TreeWalker">
    <module name="ImportControl">
      <property name="file" value="${import.control}"/>
    </module>
    <module name="AvoidStarImport"/>
    <!-- A type named in full inside the code would slip past ImportControl. -->
    <!-- Gateways and Metadata share their simple names with deprecated types, so some files cannot import them. -->
    <module name="RegexpSinglelineJava">
      <property name="format"
          value="^(?!\s*(import|package) )[^&quot;]*\b(?!org\.apache\.rocketmq\.mqtt\.(ds\.Gateways|meta\.(client\.)?Metadata)\b)(io\.netty|com\.google|org\.(apache|rocksdb|springframework))\.[a-z]"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Import this type: a fully qualified name escapes style/import-control.xml."/>
    </module>
    <!-- Servers get clocks, timers, threads and random numbers from a Host, so that the simulation can replace them. -->
    <module name="RegexpSinglelineJava">
      <property name="format"
          value="\bSystem(\.|::)(nanoTime|currentTimeMillis)|\b(Instant|LocalDate|LocalTime|\w+DateTime)(\.now\(\)|::now)|\bnew Date\(\)|\bStopwatch\.create\w+\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Read the time from the Host."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format"
          value="\bnew (Thread|Timer|HashedWheelTimer|\w*ThreadPoolExecutor|\w*EventLoopGroup|DefaultEvent(Loop|Executor)\w*|ThreadScheduler|ForkJoinPool)\(|(?&lt;![.\w])(Executors|ForkJoinPool|DaemonThreads|GlobalEventExecutor|LockSupport)[.:]|(Thread|SECONDS|MINUTES)\.sleep\(|\.(orTimeout|completeOnTimeout|delayedExecutor|parallelStream)\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Take threads, timers and waits from the Host."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format"
          value="\bnew \w*Random\(\)|\bThreadLocalRandom[.:]|\b(SecureRandom|RandomGenerator)\.(get|of)|\b(randomUUID|createUniqID|Math\.random)\b|\bshuffle\(\w+\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Take random numbers from the Host."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format"
          value="\b(Host|Network|Clock|InstantSource|Ticker)(\.|::)system|\bnew (PauseDetector|Stalls|UnreadMessages)\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Take the Host as a parameter: only the launcher names the real one."/>
    </module>
    <module name="MutableException"/>
    <module name="EmptyCatchBlock">
      <property name="exceptionVariableName" value="expected|ignored"/>
    </module>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
  </module>
</module>
