package io.nokv.sql.type;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import java.time.ZoneId;

/** The type INTERVAL. */
public enum IntervalType implements DataType {
    INSTANCE;

    @Override
    public Column.Type id() {
        return Column.Type.INTERVAL;
    }

    @Override
    public int oid() {
        return 1186;
    }

    @Override
    public int size() {
        return 16;
    }

    @Override
    public String format(Object value, ZoneId zone) {
        return value.toString();
    }

    @Override
    public Object parse(String text, ZoneId zone) {
        return IntervalParser.parse(text);
    }

    @Override
    public void write(Object value, ByteBuf out) {
        Interval interval = (Interval) value;
        out.writeLong(interval.micros()).writeInt(interval.days()).writeInt(interval.months());
    }

    @Override
    public Object read(ByteBuf in) {
        long micros = in.readLong();
        int days = in.readInt();
        return new Interval(in.readInt(), days, micros);
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Interval) a).compareTo((Interval) b);
    }
}
