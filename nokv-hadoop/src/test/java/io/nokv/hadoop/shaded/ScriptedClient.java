package io.nokv.hadoop.shaded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A client in a Python session, which defines {@code create(name)} and {@code read(name)}. Bytes reach the session through a local file. */
record ScriptedClient(PythonSession session, Path transfer) implements FileClient {
    /** Returns the Hadoop file system of a Spark session. It knows the cluster under the name {@code cluster}. */
    static ScriptedClient hadoop(PythonSession spark, Path transfer) throws IOException {
        spark.run("""
                from pyspark.sql import SparkSession
                spark = SparkSession.builder.getOrCreate()

                def create(name):
                    path = spark._jvm.org.apache.hadoop.fs.Path("nokv://cluster/default/shared/" + name)
                    return path.getFileSystem(spark._jsc.hadoopConfiguration()).create(path)

                def read(name):
                    path = spark._jvm.org.apache.hadoop.fs.Path("nokv://cluster/default/shared/" + name)
                    stream = path.getFileSystem(spark._jsc.hadoopConfiguration()).open(path)
                    copy = spark._jvm.java.io.FileOutputStream("read-by-hadoop")
                    spark._jvm.org.apache.hadoop.io.IOUtils.copyBytes(stream, copy, 65536, True)
                    with open("read-by-hadoop", "rb") as local:
                        return local.read()
                """);
        return new ScriptedClient(spark, transfer);
    }

    /** Returns the fsspec file system of a Python session. */
    static ScriptedClient fsspec(PythonSession python, SecureCluster cluster, String user, Path transfer)
            throws IOException {
        connectFsspec(python, cluster, user);
        return new ScriptedClient(python, transfer);
    }

    /** Defines the file system {@code fs} in a Python session, with its {@code servers} and {@code options}. */
    static void connectFsspec(PythonSession python, SecureCluster cluster, String user) throws IOException {
        python.run("""
                import fsspec, nokv.filesystem
                fsspec.register_implementation("nokv", nokv.filesystem.NokvFileSystem, clobber=True)
                servers, options = "%s", dict(user="%s", password="%s", ca_file="%s", timeout=120)
                fs = fsspec.filesystem("nokv", servers=servers, **options)

                def create(name):
                    return fs.open("/default/shared/" + name, "wb")

                def read(name):
                    return fs.cat_file("/default/shared/" + name)
                """.formatted(cluster.addresses("grpc"), user, SecureCluster.PASSWORD, cluster.file("ca.crt")));
    }

    private void write(byte[] bytes) throws IOException {
        session.run("""
                with open("%s", "rb") as local:
                    written = local.read()
                for start in range(0, len(written), 65536):
                    out.write(written[start:start + 65536])
                """.formatted(Files.write(transfer, bytes)));
    }

    @Override
    public void begin(String name, byte[] head) throws IOException {
        session.run("out = create('" + name + "')");
        write(head);
    }

    @Override
    public void finish(byte[] tail) throws IOException {
        write(tail);
        session.run("out.close()");
    }

    @Override
    public String hash(String name) throws IOException {
        return session.run("import hashlib; print(hashlib.sha256(read('" + name + "')).hexdigest())");
    }
}
