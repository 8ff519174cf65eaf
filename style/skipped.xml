<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Lists the tests that "mvn verify" leaves to "mvn verify -Dslow". -->
<project name="skipped" default="list">
  <macrodef name="list">
    <attribute name="title"/>
    <attribute name="pattern"/>
    <sequential>
      <local name="names"/>
      <pathconvert property="names" pathsep=", ">
        <sort>
          <fileset dir="." includes="*/src/test/java/**/*.java">
            <containsregexp expression="@{pattern}"/>
          </fileset>
        </sort>
        <regexpmapper from="([^/]+)/([^/]+)\.java$" to="\1.\2"/>
      </pathconvert>
      <echo level="info" message="@{title}: ${names}"/>
    </sequential>
  </macrodef>

  <target name="list">
    <list title="Skipped because they are slow" pattern="^@Tag\(&quot;slow&quot;\)"/>
    <list title="Skipped in part" pattern="^ +@Tag\(&quot;slow&quot;\)"/>
    <echo level="info" message="Also skipped: the runs with RocketMQ 4.9, with access control and with RocksDB, and the linters."/>
    <echo level="info" message="To run them, use -Dslow and -Dlint, as CONTRIBUTING.md describes."/>
  </target>
</project>
