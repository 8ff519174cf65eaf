<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<component-set>
  <components>
    <component>
      <role>org.codehaus.plexus.compiler.Compiler</role>
      <role-hint>checking</role-hint>
      <implementation>org.apache.rocketmq.mqtt.style.CheckingCompiler</implementation>
    </component>
  </components>
</component-set>
