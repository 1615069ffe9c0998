<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-proto</artifactId>
  <description>The gRPC wire definitions and the code generated from them; no hand-written code, so lint is off here only.</description>

  <properties>
    <!-- The gRPC client runs on Java 17. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <!-- Classes that are compiled against a newer runtime fail to load on an older one. The other modules get the newest. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protoc.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protoc>${protoc.version}</protoc>
          <sourceDirectories><sourceDirectory>src/main/proto</sourceDirectory></sourceDirectories>
          <outputDirectory>${project.build.directory}/generated-sources/grpc</outputDirectory>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version>
              <options>@generated=omit</options>
            </plugin>
          </plugins>
        </configuration>
        <executions><execution><goals><goal>generate</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration><showWarnings>false</showWarnings><compilerArgs combine.self="override"/></configuration>
      </plugin>
    </plugins>
  </build>
</project>
