<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!--
  Copies the libraries of the three class paths to target/libraries, each jar once. lib/ is complete. lib-embedded/ and lib-example/ contain only jars
  that are not in lib/, and shared.jar, which has no classes: its manifest refers to the jars in other folders.
-->
<project name="libraries">
  <property name="libraries" location="target/libraries"/>
  <property name="lib" location="${libraries}/lib"/>

  <!-- RocksDB only for the platforms of the release. The jar for all platforms has 84 MB. -->
  <target name="rocksdb" depends="shared">
    <fileset id="rocksdb.natives" dir="${libraries}/natives" includes="librocksdbjni*"/>
    <fail message="${libraries}/natives: RocksDB is missing for one of the four platforms">
      <condition>
        <not><resourcecount refid="rocksdb.natives" count="4"/></not>
      </condition>
    </fail>
    <pathconvert property="rocksdb.jar">
      <fileset dir="${lib}" includes="rocksdbjni-*.jar"/>
    </pathconvert>
    <move file="${rocksdb.jar}" tofile="${libraries}/rocksdb-of-this-platform.jar"/>
    <jar destfile="${lib}/rocksdbjni-${rocksdbjni.version}.jar" modificationtime="${project.build.outputTimestamp}">
      <zipfileset src="${libraries}/rocksdb-of-this-platform.jar" excludes="librocksdbjni*,META-INF/MANIFEST.MF"/>
      <fileset refid="rocksdb.natives"/>
    </jar>
  </target>

  <!-- Copies the jars of a module that are in no other folder yet, and adds the others to shared.jar. -->
  <macrodef name="share">
    <attribute name="module"/>
    <attribute name="to"/>
    <sequential>
      <copy todir="${libraries}/@{to}" preservelastmodified="true">
        <fileset dir="../@{module}/${build.folder}" includes="@{module}-${project.version}.jar"/>
        <fileset dir="../@{module}/${build.folder}/lib">
          <present present="srconly" targetdir="${lib}"/>
          <present present="srconly" targetdir="${libraries}/lib-example"/>
        </fileset>
      </copy>
      <local name="shared"/>
      <pathconvert property="shared" pathsep=" " dirsep="/">
        <fileset dir="../@{module}/${build.folder}/lib">
          <not><present present="srconly" targetdir="${lib}"/></not>
        </fileset>
        <chainedmapper>
          <flattenmapper/>
          <firstmatchmapper>
            <globmapper from="*-${rocksdb.classifier}.jar" to="../lib/*.jar"/>
            <globmapper from="*" to="../lib/*"/>
          </firstmatchmapper>
        </chainedmapper>
      </pathconvert>
      <local name="examples"/>
      <pathconvert property="examples" pathsep=" " dirsep="/">
        <fileset dir="../@{module}/${build.folder}/lib">
          <not><present present="srconly" targetdir="${libraries}/lib-example"/></not>
        </fileset>
        <chainedmapper>
          <flattenmapper/>
          <globmapper from="*" to="../lib-example/*"/>
        </chainedmapper>
      </pathconvert>
      <jar destfile="${libraries}/@{to}/shared.jar" modificationtime="${project.build.outputTimestamp}">
        <manifest>
          <attribute name="Class-Path" value="${shared} ${examples}"/>
        </manifest>
      </jar>
    </sequential>
  </macrodef>

  <target name="shared">
    <copy todir="${lib}">
      <fileset dir="${build.folder}/lib"/>
    </copy>
    <mkdir dir="${libraries}/lib-example"/>
    <share module="mqtt-example" to="lib-example"/>
    <share module="mqtt-embedded" to="lib-embedded"/>
    <!-- Sends the log of RocketMQ to Logback. A jar, because class data sharing does not support folders. -->
    <jar destfile="${libraries}/lib-embedded/rocketmq-log.jar" basedir="src/main/embedded" modificationtime="${project.build.outputTimestamp}"/>
  </target>

  <!-- The jar for the lib/ of a broker, which may run on Java 8. Its name has no version, so that a link to it survives upgrades. -->
  <target name="broker-plugin" depends="shared">
    <property name="hook" location="${build.folder}/hook-classes"/>
    <delete dir="${hook}"/>
    <mkdir dir="${hook}"/>
    <javac srcdir="src/main/java" sourcepath="" includes="**/launcher/hook/*.java" excludes="**/package-info.java" destdir="${hook}"
           encoding="UTF-8" debug="true" includeantruntime="false" fork="true" executable="${java.home}/bin/javac">
      <compilerarg line="--release 8 -Xlint:-options -proc:none -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC"/>
      <classpath>
        <fileset dir="${lib}" includes="rocketmq-remoting-*.jar,fastjson2-*.jar"/>
      </classpath>
    </javac>
    <jar destfile="${libraries}/broker-plugin/rocketmq-mqtt-plugin.jar" basedir="${hook}" modificationtime="${project.build.outputTimestamp}">
      <fileset dir="src/main/broker-plugin"/>
    </jar>
  </target>

  <!-- Of Netty's jars, only those for QUIC have the notices of the whole project. -->
  <target name="netty-notices" depends="shared">
    <unzip src="${lib}/netty-codec-native-quic-${netty.version}-linux-x86_64.jar" dest="${libraries}/licenses/netty">
      <patternset includes="META-INF/NOTICE.txt,META-INF/license/*"/>
      <cutdirsmapper dirs="1"/>
    </unzip>
  </target>

  <target name="libraries" depends="rocksdb,broker-plugin,netty-notices"/>

  <!-- Keeps logs/ and data/. -->
  <target name="clean">
    <mkdir dir="${libraries}"/>
    <delete includeemptydirs="true">
      <fileset dir="${libraries}" includes="bin/**,broker-plugin/**,lib/**,lib-embedded/**,lib-example/**,sbom.json,THIRD-PARTY.txt"/>
    </delete>
  </target>

  <!-- The quick build copies straight to the folder that runs, with RocksDB for this platform only. -->
  <target name="quick" depends="clean,shared,broker-plugin">
    <move file="${lib}/rocksdbjni-${rocksdbjni.version}-${rocksdb.classifier}.jar" tofile="${lib}/rocksdbjni-${rocksdbjni.version}.jar"/>
    <copy file="${build.folder}/mqtt-distribution-${project.version}.jar" todir="${lib}"/>
    <copy todir="${libraries}" overwrite="true">
      <fileset dir="." includes="bin/**"/>
      <fileset dir=".." includes="conf/**,docs/example/**"/><!-- the tutorial runs the examples -->
    </copy>
    <chmod dir="${libraries}/bin" includes="*" perm="755"/>
  </target>
</project>
