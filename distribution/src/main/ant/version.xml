<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!--
  Writes a resource that describes this build:
    build.version  Maven's version
    build.id       the commit. Without git, or with changes that are not committed, "src" and a checksum of the sources
    build.name     for the archives and their folder: the version of a release. A snapshot also has the id, and so has any other build once the tag
                   vVERSION exists. So no archive unpacks into the folder of an earlier release.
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
    <exec if:set="has.git" executable="git" dir="${sources}" failifexecutionfails="false" outputproperty="released" errorproperty="released.error">
      <arg line="rev-parse --quiet --verify --short=8 refs/tags/v${project.version}^{commit}"/>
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
    <condition property="build.name" value="${project.version}-${build.id}" else="${project.version}">
      <or>
        <contains string="${project.version}" substring="-SNAPSHOT"/>
        <and>
          <matches string="${released}" pattern="^[0-9a-f]{8,}$"/>
          <not><equals arg1="${released}" arg2="${build.id}"/></not>
        </and>
      </or>
    </condition>
    <property name="content" value="build.version=${project.version}${line.separator}build.id=${build.id}${line.separator}build.name=${build.name}"/>
    <!-- An unchanged file keeps its time, so that the jar is not written again. -->
    <condition property="is.unchanged">
      <resourcesmatch>
        <file file="${version.file}"/>
        <string value="${content}"/>
      </resourcesmatch>
    </condition>
    <echo unless:set="is.unchanged" file="${version.file}" message="${content}"/>
  </target>
</project>
