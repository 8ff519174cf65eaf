<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!--
  Writes the version of this build to a resource: Maven's version and the commit, for example 2.0.0-SNAPSHOT-d44a9946. Without git, or with changes that
  are not committed, "src" and a checksum of the sources replace the commit. So different builds never unpack into the same folder.
-->
<project name="version" xmlns:if="ant:if" xmlns:unless="ant:unless">
  <property name="sources" location=".."/>

  <target name="commit">
    <!-- Otherwise git would answer for a repository into which the sources were unpacked. -->
    <available property="has.git" file="${sources}/.git"/>
    <exec if:set="has.git" executable="git" dir="${sources}" failifexecutionfails="false" outputproperty="commit" errorproperty="commit.error">
      <arg line="rev-parse --short=8 HEAD"/>
    </exec>
    <exec if:set="has.git" executable="git" dir="${sources}" failifexecutionfails="false" outputproperty="changes">
      <arg line="--no-optional-locks status --porcelain"/>
    </exec>
    <condition property="build.id" value="${commit}">
      <and>
        <matches string="${commit}" pattern="^[0-9a-f]{8,}$"/>
        <equals arg1="${changes}" arg2=""/>
      </and>
    </condition>
  </target>

  <target name="checksum" depends="commit" unless="build.id">
    <concat destfile="${build.folder}/sources.bin" binary="true">
      <sort>
        <fileset dir="${sources}" includes="pom.xml,*.md,conf/**,docs/**,mqtt-*/**,distribution/**" excludes="**/target/**"/>
      </sort>
    </concat>
    <checksum file="${build.folder}/sources.bin" algorithm="SHA-256" property="checksum"/>
    <delete file="${build.folder}/sources.bin" quiet="true"/>
    <loadresource property="build.id">
      <string value="${checksum}"/>
      <filterchain>
        <replaceregex pattern="^(.{8}).*" replace="src\1"/>
      </filterchain>
    </loadresource>
  </target>

  <target name="version" depends="checksum">
    <!-- An unchanged file keeps its time, so that the jar is not written again. -->
    <condition property="is.unchanged">
      <resourcesmatch>
        <file file="${version.file}"/>
        <string value="build.version=${project.version}-${build.id}"/>
      </resourcesmatch>
    </condition>
    <echo unless:set="is.unchanged" file="${version.file}" message="build.version=${project.version}-${build.id}"/>
  </target>
</project>
