<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-common</artifactId>
  <description>The codecs, error codes and password hashing that the server shares with its Java clients.</description>

  <properties>
    <!-- The gRPC client and the JDBC driver run on Java 17. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <build>
    <plugins>
      <plugin>
        <!-- The package io.nokv.testing, for the tests of all modules. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id><goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/nokv/testing/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <dependencies>
    <dependency><groupId>com.ongres.stringprep</groupId><artifactId>stringprep</artifactId></dependency>
  </dependencies>
</project>
