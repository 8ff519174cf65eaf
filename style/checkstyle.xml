<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Layout is the formatter's business (spotless), nullness and bugs are Error Prone's. Here: who may see whom, and a few habits. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="charset" value="UTF-8"/>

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
    <module name="MutableException"/>
    <module name="EmptyCatchBlock">
      <property name="exceptionVariableName" value="expected|ignored"/>
    </module>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
  </module>
</module>
