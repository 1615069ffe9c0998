package io.nokv.control.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.control.root.RootRows;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Range;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster at one moment. Immutable.
 *
 * @param clusterId empty before the cluster is founded
 * @param byId includes removed members
 */
public record MemberList(String clusterId, SortedMap<Long, Member> byId) {
    /** The list of a node that knows no cluster. */
    public static final MemberList EMPTY = new MemberList("", new TreeMap<>());

    private static final byte[] CLUSTER_KEY = {'c'};
    private static final Range MEMBERS = Range.prefix(new byte[]{'m'});

    public MemberList {
        byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
    }

    public static MemberList read(RootRows rows) {
        byte[] cluster = rows.get(CLUSTER_KEY);
        SortedMap<Long, Member> members = new TreeMap<>();
        try (Cursor cursor = rows.cursor(MEMBERS)) {
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                ByteReader key = new ByteReader(cursor.key());
                key.u8();
                long id = key.u64();
                members.put(id, Member.decode(id, cursor.value()));
            }
        }
        return new MemberList(cluster == null ? "" : new String(cluster, UTF_8), members);
    }

    /** Passes the key and value of the row of {@code member} to {@code put}. */
    public static void write(Member member, BiConsumer<byte[], byte[]> put) {
        put.accept(new ByteWriter(9).u8('m').u64(member.id()).toBytes(), member.encode());
    }

    /** Passes the keys and values of all rows to {@code put}. */
    public void write(BiConsumer<byte[], byte[]> put) {
        put.accept(CLUSTER_KEY, clusterId.getBytes(UTF_8));
        byId.values().forEach(member -> write(member, put));
    }

    /** Returns the list of the recovered cluster {@code newId}, in which only {@code survivors} are present. */
    public MemberList recovered(String newId, Collection<Member> survivors) {
        SortedMap<Long, Member> members = new TreeMap<>(byId);
        members.replaceAll((_, member) -> member.vacated());
        survivors.forEach(survivor -> members.put(survivor.id(), survivor));
        return new MemberList(newId, members);
    }

    /** Returns this list with {@code changed} added or replaced. */
    public MemberList with(Collection<Member> changed) {
        SortedMap<Long, Member> members = new TreeMap<>(byId);
        changed.forEach(member -> members.put(member.id(), member));
        return new MemberList(clusterId, members);
    }

    /** Returns null if {@code id} was never used. */
    public @Nullable Member get(long id) {
        return byId.get(id);
    }

    /** Returns an id that was never used. */
    public long nextId() {
        return byId.isEmpty() ? 1 : byId.lastKey() + 1;
    }

    /** Returns the members that are not removed, by id. */
    public List<Member> present() {
        return byId.values().stream().filter(member -> !member.isRemoved()).toList();
    }

    /** Returns the first member that is not removed and matches. */
    public Optional<Member> find(Predicate<Member> matches) {
        return present().stream().filter(matches).findFirst();
    }

    public void encode(ByteWriter out) {
        out.bytes(clusterId.getBytes(UTF_8)).varint(byId.size());
        byId.forEach((id, member) -> out.varint(id).bytes(member.encode()));
    }

    public static MemberList decode(ByteReader in) {
        String cluster = new String(in.bytes(), UTF_8);
        SortedMap<Long, Member> members = new TreeMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            long id = in.varint();
            members.put(id, Member.decode(id, in.bytes()));
        }
        return new MemberList(cluster, members);
    }
}
