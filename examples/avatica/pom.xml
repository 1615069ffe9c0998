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
  <artifactId>nokv-avatica-libraries</artifactId>
  <packaging>pom</packaging>
  <description>Copies avatica-server and Jetty, which NoKV does not bundle, to target/dependency, for the example AvaticaServer. Not a module of the build.</description>

  <dependencies>
    <dependency><groupId>org.apache.calcite.avatica</groupId><artifactId>avatica-server</artifactId></dependency>
  </dependencies>
  <build>
    <defaultGoal>dependency:copy-dependencies</defaultGoal>
  </build>
</project>
