package io.nokv.jdbc;

import java.sql.Blob;
import java.sql.Clob;
import java.sql.NClob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLXML;
import java.sql.ShardingKey;
import java.sql.Struct;
import java.util.Map;
import java.util.Properties;
import org.apache.calcite.avatica.AvaticaConnection;
import org.apache.calcite.avatica.UnregisteredDriver;

/** The features that a connection of this driver rejects: large objects and sharding. */
abstract class RefusingConnection extends AvaticaConnection {
    RefusingConnection(UnregisteredDriver driver, NokvFactory factory, String url, Properties info)
            throws SQLException {
        super(driver, factory, url, info);
    }

    @Override
    protected void checkOpen() throws SQLException {
        if (isClosed()) {
            throw new SQLNonTransientConnectionException("this connection is closed", "08003");
        }
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Errors.call(() -> super.unwrap(Errors.given(type, "the class to unwrap to")));
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type != null && super.isWrapperFor(type);
    }

    @Override
    public Blob createBlob() throws SQLException {
        throw Errors.unsupported("creating a BLOB");
    }

    @Override
    public Clob createClob() throws SQLException {
        throw Errors.unsupported("creating a CLOB");
    }

    @Override
    public NClob createNClob() throws SQLException {
        throw Errors.unsupported("creating an NCLOB");
    }

    @Override
    public SQLXML createSQLXML() throws SQLException {
        throw Errors.unsupported("creating an XML value");
    }

    @Override
    public Struct createStruct(String typeName, Object[] attributes) throws SQLException {
        throw Errors.unsupported("creating a structured value");
    }

    @Override
    public void setTypeMap(Map<String, Class<?>> map) throws SQLException {
        checkOpen();
        if (map == null || !map.isEmpty()) {
            throw Errors.unsupported("a type map");
        }
    }

    @Override
    public boolean setShardingKeyIfValid(ShardingKey key, int timeout) throws SQLException {
        throw Errors.unsupported("a sharding key");
    }

    @Override
    public boolean setShardingKeyIfValid(ShardingKey key, ShardingKey superKey, int timeout) throws SQLException {
        throw Errors.unsupported("a sharding key");
    }

    @Override
    public void setShardingKey(ShardingKey key) throws SQLException {
        throw Errors.unsupported("a sharding key");
    }

    @Override
    public void setShardingKey(ShardingKey key, ShardingKey superKey) throws SQLException {
        throw Errors.unsupported("a sharding key");
    }

    @Override
    public void setHoldability(int holdability) throws SQLException {
        checkOpen();
        if (holdability != ResultSet.HOLD_CURSORS_OVER_COMMIT) {
            throw Errors.unsupported("closing result sets at commit (use HOLD_CURSORS_OVER_COMMIT)");
        }
    }
}
