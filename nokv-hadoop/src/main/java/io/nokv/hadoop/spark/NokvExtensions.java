package io.nokv.hadoop.spark;

import org.apache.spark.SparkEnv;
import org.apache.spark.sql.SparkSessionExtensions;
import org.apache.spark.sql.SparkSessionExtensionsProvider;
import scala.runtime.BoxedUnit;

/** The service by which Spark finds this jar when it creates a session. It makes {@link NokvCommitProtocol} the default, unless the user has chosen another. */
public final class NokvExtensions implements SparkSessionExtensionsProvider {
    @Override
    public BoxedUnit apply(SparkSessionExtensions extensions) {
        // Spark 3 has other signatures, and keeps its own protocol.
        if (!org.apache.spark.package$.MODULE$.SPARK_VERSION().startsWith("3.")) {
            SparkEnv.get().conf().setIfMissing("spark.sql.sources.commitProtocolClass",
                    NokvCommitProtocol.class.getName());
        }
        return BoxedUnit.UNIT;
    }
}
