package io.nokv.sql.avatica;

import java.util.List;
import java.util.Map;
import org.apache.calcite.avatica.AvaticaParameter;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.Meta;

/** The signature of a prepared statement, encoded once: the protocol repeats it in the answer to every execution. Thread-safe. */
public final class EncodedSignature extends Meta.Signature {
    private volatile byte[] encoded;

    EncodedSignature(List<ColumnMetaData> columns, String sql, List<AvaticaParameter> parameters,
            Meta.StatementType kind) {
        super(columns, sql, parameters, Map.of(), Meta.CursorFactory.LIST, kind);
    }

    /** The protobuf of any signature; callers do not change it. */
    public static byte[] bytesOf(Meta.Signature signature) {
        if (!(signature instanceof EncodedSignature kept)) {
            return signature.toProto().toByteArray();
        }
        if (kept.encoded == null) {
            kept.encoded = kept.toProto().toByteArray();
        }
        return kept.encoded;
    }
}
