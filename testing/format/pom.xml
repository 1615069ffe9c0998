<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>nokv-format</artifactId>
  <packaging>pom</packaging>
  <description>The format check of all Java sources. It is a module of its own so that it can run without a build.</description>

  <properties>
    <!-- validate fails on unformatted code; ./nokv format sets it to format. -->
    <format.goal>validate</format.goal>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>net.revelc.code.formatter</groupId><artifactId>formatter-maven-plugin</artifactId>
        <configuration>
          <configFile>${maven.multiModuleProjectDirectory}/build-tools/formatter.xml</configFile>
          <lineEnding>LF</lineEnding>
          <encoding>UTF-8</encoding>
          <compilerSource>25</compilerSource><compilerCompliance>25</compilerCompliance><compilerTargetPlatform>25</compilerTargetPlatform>
          <skipJsFormatting>true</skipJsFormatting><skipHtmlFormatting>true</skipHtmlFormatting><skipXmlFormatting>true</skipXmlFormatting>
          <skipJsonFormatting>true</skipJsonFormatting><skipCssFormatting>true</skipCssFormatting>
          <cachedir>${project.build.directory}</cachedir>
          <directories><directory>${maven.multiModuleProjectDirectory}</directory></directories>
          <includes>
            <include>*/src/*/java/**/*.java</include>
            <include>benchmark/*/src/*/java/**/*.java</include>
            <include>testing/*/src/*/java/**/*.java</include>
          </includes>
        </configuration>
        <executions><execution><id>format-check</id><phase>process-sources</phase><goals><goal>${format.goal}</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
