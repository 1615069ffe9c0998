<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-hadoop</artifactId>
  <description>Hadoop's file system for nokv:// URLs, and Spark's catalog.</description>

  <properties>
    <!-- Spark and Hadoop load the file system on Java 17. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-content</artifactId></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.version}</version><scope>provided</scope></dependency>
    <dependency>
      <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId>
      <exclusions><exclusion><groupId>org.checkerframework</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Annotations in the classes of pgJDBC, without which the compiler warns. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>${checker-qual.version}</version><scope>provided</scope></dependency>
    <!-- Only the jars whose classes the catalog names. All of Spark is a download of 300 MB. -->
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-catalyst_2.13</artifactId><version>${spark-catalog.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-common-utils_2.13</artifactId><version>${spark-catalog.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-core_2.13</artifactId><version>${spark-catalog.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>${spark-catalog.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-sql-api_2.13</artifactId><version>${spark-catalog.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-unsafe_2.13</artifactId><version>${spark-catalog.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.esotericsoftware</groupId><artifactId>kryo-shaded</artifactId><version>${spark-kryo.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><version>${spark-scala.version}</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- nokv-hadoop-VERSION-all.jar. Its libraries are relocated, so that they do not clash with Spark's. It logs through Hadoop's SLF4J. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase><goals><goal>shade</goal></goals>
            <configuration>
              <skip>${hadoop.jar.skip}</skip>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>all</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>org.slf4j:*</exclude>
                  <!-- Annotations. -->
                  <exclude>com.google.android:*</exclude><exclude>com.google.code.findbugs:*</exclude><exclude>com.google.errorprone:*</exclude>
                  <exclude>com.google.j2objc:*</exclude><exclude>org.codehaus.mojo:*</exclude><exclude>org.jspecify:*</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation><pattern>io.nokv.base</pattern><shadedPattern>io.nokv.hadoop.shaded.nokv.base</shadedPattern></relocation>
                <relocation><pattern>io.nokv.content</pattern><shadedPattern>io.nokv.hadoop.shaded.nokv.content</shadedPattern></relocation>
                <relocation><pattern>io.nokv.fsmeta</pattern><shadedPattern>io.nokv.hadoop.shaded.nokv.fsmeta</shadedPattern></relocation>
                <relocation><pattern>io.nokv.proto</pattern><shadedPattern>io.nokv.hadoop.shaded.nokv.proto</shadedPattern></relocation>
                <relocation><pattern>com.google</pattern><shadedPattern>io.nokv.hadoop.shaded.google</shadedPattern></relocation>
                <relocation><pattern>com.ongres</pattern><shadedPattern>io.nokv.hadoop.shaded.ongres</shadedPattern></relocation>
                <relocation><pattern>io.grpc</pattern><shadedPattern>io.nokv.hadoop.shaded.grpc</shadedPattern></relocation>
                <relocation><pattern>io.netty</pattern><shadedPattern>io.nokv.hadoop.shaded.netty</shadedPattern></relocation>
                <relocation><pattern>io.perfmark</pattern><shadedPattern>io.nokv.hadoop.shaded.perfmark</shadedPattern></relocation>
                <relocation><pattern>org.postgresql</pattern><shadedPattern>io.nokv.hadoop.shaded.postgresql</shadedPattern></relocation>
                <relocation><pattern>org.reactivestreams</pattern><shadedPattern>io.nokv.hadoop.shaded.reactivestreams</shadedPattern></relocation>
                <relocation><pattern>software.amazon</pattern><shadedPattern>io.nokv.hadoop.shaded.amazon</shadedPattern></relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude><exclude>META-INF/*.DSA</exclude><exclude>META-INF/*.RSA</exclude>
                    <exclude>module-info.class</exclude><exclude>META-INF/versions/**</exclude><exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/maven/**</exclude><exclude>META-INF/MANIFEST.MF</exclude><exclude>**/*.proto</exclude>
                    <exclude>META-INF/native-image/**</exclude><exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude><exclude>META-INF/services/reactor.*</exclude>
                    <exclude>mime.types</exclude><exclude>VersionInfo.java</exclude>
                    <exclude>META-INF/services/java.sql.Driver</exclude><exclude>org/postgresql/osgi/**</exclude>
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
                  <resource>META-INF/licenses/netty-notice.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/netty-notice.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/ongres.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/ongres.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/postgresql.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/postgresql.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/protobuf.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/protobuf.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/reactive-streams.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/build-tools/licenses/reactive-streams.txt</file>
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
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-cli</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>${hadoop.version}</version><scope>test</scope></dependency>
        <!-- Hadoop's contract tests, and the libraries that they use. -->
        <dependency>
          <groupId>org.apache.hadoop</groupId><artifactId>hadoop-common</artifactId><version>${hadoop.version}</version><classifier>tests</classifier><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${hadoop-assertj.version}</version><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.reload4j</groupId><artifactId>reload4j</artifactId><version>${hadoop-reload4j.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-util</artifactId><version>${hadoop-jetty.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
