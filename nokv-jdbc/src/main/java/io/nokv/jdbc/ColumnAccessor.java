package io.nokv.jdbc;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.Ref;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Struct;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.AbstractList;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import org.apache.calcite.avatica.util.Cursor;
import org.joou.UByte;
import org.joou.UInteger;
import org.joou.ULong;
import org.joou.UShort;

/** Reads a column of the current row; whatever stands against it is an SQLException with an SQLSTATE. */
final class ColumnAccessor implements Cursor.Accessor {
    private final NokvResultSet owner;
    private final int number;
    private final Cursor.Accessor column;

    /** @param column null when the result has no column of this number: every read is refused */
    private ColumnAccessor(NokvResultSet owner, int number, Cursor.Accessor column) {
        this.owner = owner;
        this.number = number;
        this.column = column;
    }

    /** The accessors of a result, which has one for any index: Avatica's own refusal lacks the SQLSTATE. */
    static List<Cursor.Accessor> all(NokvResultSet owner, List<Cursor.Accessor> columns) {
        ColumnAccessor[] known = new ColumnAccessor[columns.size()];
        for (int i = 0; i < known.length; i++) {
            known[i] = new ColumnAccessor(owner, i + 1, columns.get(i));
        }
        return new AbstractList<>() {
            @Override
            public Cursor.Accessor get(int index) {
                return index >= 0 && index < known.length ? known[index] : new ColumnAccessor(owner, index + 1, null);
            }

            @Override
            public int size() {
                return known.length;
            }
        };
    }

    private interface Getter<T> {
        T of(Cursor.Accessor column) throws SQLException;
    }

    private <T> T read(Getter<T> getter) throws SQLException {
        requireValue();
        try {
            return getter.of(column);
        } catch (SQLException | RuntimeException e) {
            throw refusal(e);
        }
    }

    private void requireValue() throws SQLException {
        owner.requireValue(number);
    }

    private SQLException refusal(Exception e) {
        if (e instanceof SQLException told && told.getSQLState() != null) {
            return told;
        }
        // Behind the sentence Avatica names its own object.
        String why = String.valueOf(e.getMessage()).replaceFirst(" \\(org\\.apache\\..*", "");
        return new SQLDataException("cannot read column " + number + " as the requested type: " + why, "22005", e);
    }

    @Override
    public boolean wasNull() throws SQLException {
        return column.wasNull();
    }

    @Override
    public String getString() throws SQLException {
        return read(Cursor.Accessor::getString);
    }

    @Override
    public boolean getBoolean() throws SQLException {
        return read(Cursor.Accessor::getBoolean);
    }

    @Override
    public byte getByte() throws SQLException {
        return read(Cursor.Accessor::getByte);
    }

    @Override
    public UByte getUByte() throws SQLException {
        return read(Cursor.Accessor::getUByte);
    }

    @Override
    public short getShort() throws SQLException {
        return read(Cursor.Accessor::getShort);
    }

    @Override
    public UShort getUShort() throws SQLException {
        return read(Cursor.Accessor::getUShort);
    }

    @Override
    public int getInt() throws SQLException {
        return read(Cursor.Accessor::getInt);
    }

    @Override
    public UInteger getUInt() throws SQLException {
        return read(Cursor.Accessor::getUInt);
    }

    @Override
    public long getLong() throws SQLException {
        return read(Cursor.Accessor::getLong);
    }

    @Override
    public ULong getULong() throws SQLException {
        return read(Cursor.Accessor::getULong);
    }

    @Override
    public float getFloat() throws SQLException {
        return read(Cursor.Accessor::getFloat);
    }

    @Override
    public double getDouble() throws SQLException {
        return read(Cursor.Accessor::getDouble);
    }

    @Override
    public BigDecimal getBigDecimal() throws SQLException {
        return read(Cursor.Accessor::getBigDecimal);
    }

    @Override
    public BigDecimal getBigDecimal(int x) throws SQLException {
        return read(c -> c.getBigDecimal(x));
    }

    @Override
    public byte[] getBytes() throws SQLException {
        return read(Cursor.Accessor::getBytes);
    }

    @Override
    public InputStream getAsciiStream() throws SQLException {
        return read(Cursor.Accessor::getAsciiStream);
    }

    @Override
    public InputStream getUnicodeStream() throws SQLException {
        return read(Cursor.Accessor::getUnicodeStream);
    }

    @Override
    public InputStream getBinaryStream() throws SQLException {
        byte[] bytes = owner.getBytes(number);
        return bytes == null ? null : new ByteArrayInputStream(bytes);
    }

    @Override
    public Object getObject() throws SQLException {
        return read(Cursor.Accessor::getObject);
    }

    @Override
    public Reader getCharacterStream() throws SQLException {
        String text = owner.getString(number);
        return text == null ? null : new StringReader(text);
    }

    @Override
    public Object getObject(Map<String, Class<?>> x) throws SQLException {
        return read(c -> c.getObject(x));
    }

    @Override
    public Ref getRef() throws SQLException {
        return read(Cursor.Accessor::getRef);
    }

    @Override
    public Blob getBlob() throws SQLException {
        return read(Cursor.Accessor::getBlob);
    }

    @Override
    public Clob getClob() throws SQLException {
        return read(Cursor.Accessor::getClob);
    }

    @Override
    public Array getArray() throws SQLException {
        return read(Cursor.Accessor::getArray);
    }

    @Override
    public Struct getStruct() throws SQLException {
        return read(Cursor.Accessor::getStruct);
    }

    @Override
    public Date getDate(Calendar x) throws SQLException {
        return read(c -> c.getDate(x));
    }

    @Override
    public Time getTime(Calendar x) throws SQLException {
        return read(c -> c.getTime(x));
    }

    @Override
    public Timestamp getTimestamp(Calendar x) throws SQLException {
        return read(c -> c.getTimestamp(x));
    }

    @Override
    public URL getURL() throws SQLException {
        return read(Cursor.Accessor::getURL);
    }

    @Override
    public NClob getNClob() throws SQLException {
        return read(Cursor.Accessor::getNClob);
    }

    @Override
    public SQLXML getSQLXML() throws SQLException {
        return read(Cursor.Accessor::getSQLXML);
    }

    @Override
    public String getNString() throws SQLException {
        return read(Cursor.Accessor::getNString);
    }

    @Override
    public Reader getNCharacterStream() throws SQLException {
        return read(Cursor.Accessor::getNCharacterStream);
    }

    @Override
    public <T> T getObject(Class<T> x) throws SQLException {
        return read(c -> c.getObject(x));
    }
}
