<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- target/rocketmq-mqtt-VERSION.tar.gz: the full distribution -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>rocketmq-mqtt-${build.name}</baseDirectory>
  <componentDescriptors>
    <componentDescriptor>src/main/assembly/contents.xml</componentDescriptor>
    <componentDescriptor>src/main/assembly/embedded.xml</componentDescriptor>
  </componentDescriptors>
</assembly>
