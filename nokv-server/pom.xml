<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-server</artifactId>
  <description>The database as a whole: wiring, configuration, console, backup.</description>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-sql</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-cluster</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-content</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-jdbc</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-sqlline</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-util</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus-jose-jwt.version}</version></dependency>
    <!-- Guava and Micrometer declare it, so the packages contain it as dependent projects do. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
    <!-- The Avatica add-on. Neither the packages nor dependent projects get it, or its Jetty. -->
    <dependency><groupId>org.apache.calcite.avatica</groupId><artifactId>avatica-server</artifactId><scope>provided</scope></dependency>
    <!-- For namespaces that are in a PostgreSQL database. -->
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The libraries of avatica-server that the packages do not contain. -->
            <id>avatica-add-on</id><phase>prepare-package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>avatica-server,javax.servlet-api,jetty-http,jetty-io,jetty-security,jetty-server,jetty-util</includeArtifactIds>
              <outputDirectory>${project.build.directory}/addons/avatica</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- What only tests need; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
