<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Copies the pages to target/docs, with links that work in the archive, where the folders of this module are beside docs/. -->
<project name="pages">
  <target name="pages">
    <delete dir="target/docs"/>
    <copy todir="target/docs" encoding="UTF-8">
      <fileset dir="../docs" includes="**/*.md"/>
      <filterchain>
        <replacestring from="../distribution/" to="../"/>
      </filterchain>
    </copy>
  </target>
</project>
