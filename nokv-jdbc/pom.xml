<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-jdbc</artifactId>
  <description>The JDBC driver: remote and embedded.</description>

  <properties>
    <!-- Spark and BI tools load the driver on JDK 17. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId></dependency>
    <dependency><groupId>org.apache.calcite.avatica</groupId><artifactId>avatica-core</artifactId></dependency>
    <!-- Avatica's HTTP client, of which our driver loads only httpcore5. Listed so that dependent projects get the pinned versions. -->
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5-h2</artifactId><scope>runtime</scope></dependency>
    <!-- For the single-file driver only, so that it is silent: applications bring their own logging. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- nokv-jdbc-VERSION-all.jar: the driver in one file, for tools that take one. Everything it brings is moved
             into a package of ours, so that it agrees with whatever else the tool has. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase><goals><goal>shade</goal></goals>
            <configuration>
              <skip>${driver.jar.skip}</skip>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>all</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet><excludes><exclude>*:httpclient5</exclude><exclude>*:httpcore5-h2</exclude></excludes></artifactSet>
              <relocations>
                <relocation><pattern>io.nokv.base</pattern><shadedPattern>io.nokv.jdbc.shaded.base</shadedPattern></relocation>
                <relocation><pattern>org.apache.calcite.avatica</pattern><shadedPattern>io.nokv.jdbc.shaded.avatica</shadedPattern></relocation>
                <relocation><pattern>org.apache.hc</pattern><shadedPattern>io.nokv.jdbc.shaded.hc</shadedPattern></relocation>
                <relocation><pattern>com.google.protobuf</pattern><shadedPattern>io.nokv.jdbc.shaded.protobuf</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml.jackson</pattern><shadedPattern>io.nokv.jdbc.shaded.jackson</shadedPattern></relocation>
                <relocation><pattern>com.ongres</pattern><shadedPattern>io.nokv.jdbc.shaded.ongres</shadedPattern></relocation>
                <relocation><pattern>org.joou</pattern><shadedPattern>io.nokv.jdbc.shaded.joou</shadedPattern></relocation>
                <relocation><pattern>org.slf4j</pattern><shadedPattern>io.nokv.jdbc.shaded.slf4j</shadedPattern></relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>io.nokv:nokv-common</artifact>
                  <includes><include>io/nokv/base/net/**</include><include>io/nokv/base/release/**</include><include>io/nokv/base/scram/**</include><include>io/nokv/base/token/**</include></includes>
                </filter>
                <filter>
                  <artifact>org.apache.calcite.avatica:*</artifact>
                  <excludes><exclude>META-INF/services/java.sql.Driver</exclude></excludes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude><exclude>META-INF/*.DSA</exclude><exclude>META-INF/*.RSA</exclude>
                    <exclude>module-info.class</exclude><exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/maven/**</exclude><exclude>META-INF/MANIFEST.MF</exclude><exclude>**/*.proto</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/protobuf.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/protobuf.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/slf4j.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/slf4j.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/ongres.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/ongres.txt</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Dependencies of the tests; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
