package io.nokv.fsmeta.grpc.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.proto.fsmeta.v1.ReadDirPlusResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The encoder and decoder of {@code ReadDirPlusResponse.packed_entries}, whose format {@code fsmeta.proto} defines. Not thread-safe. */
public final class PackedEntries {
    private static final Attributes ZERO = new Attributes(0, FileType.FILE, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, null);
    private static final int INITIAL_BYTES = 1 << 10;
    /** Upper bounds of the encoded sizes, without the name. */
    private static final int CREATOR_BYTES = 20;
    private static final int NUMBER_BYTES = 2;

    private final ByteWriter out = new ByteWriter(INITIAL_BYTES);
    private Attributes previous = ZERO;
    /** The length without a rejected entry. */
    private int length;
    /** The content of {@code packed_facts}. */
    private final ByteWriter facts = new ByteWriter(0);
    /** The length of the facts up to the last accepted entry that has any. */
    private int factsLength;
    /** The numbers of the creators, from 1 in the order of their first entries. */
    private final Map<Creator, Integer> creators = new LinkedHashMap<>();
    /** The numbers of the accepted entries' creators, up to the last entry whose creator differs from its predecessor's. */
    private final List<Integer> creatorNumbers = new ArrayList<>();
    private int creatorBytes;
    private int count;
    private boolean hasAllFacts = true;
    private boolean hasSources = true;
    private boolean hasUnconfirmed = true;
    private boolean hasLinkCounts = true;

    /** Declares whether the client can decode the facts of format 10. */
    public PackedEntries withLinkCounts(boolean accepted) {
        hasLinkCounts = accepted;
        return this;
    }

    /** Declares whether the client can decode the mark of an unconfirmed entry. */
    public PackedEntries withUnconfirmed(boolean accepted) {
        hasUnconfirmed = accepted;
        return this;
    }

    /** Declares whether the client can decode the facts of format 8. */
    public PackedEntries withSources(boolean accepted) {
        hasSources = accepted;
        return this;
    }

    /** Declares whether the client can decode the facts of format 6. */
    public PackedEntries withAllFacts(boolean accepted) {
        hasAllFacts = accepted;
        return this;
    }

    /** Appends an entry. Returns false if it is not the first and would exceed {@code maxBytes}; the page then ends before it. */
    public boolean add(Entry entry, int maxBytes) {
        Attributes a = entry.attributes();
        entry.name().writeTo(out.varint(entry.name().length())).signedVarint(a.inode() - previous.inode())
                .varint(a.type().code())
                .varint(Integer.toUnsignedLong(a.mode())).varint(Integer.toUnsignedLong(a.uid()))
                .varint(Integer.toUnsignedLong(a.gid())).varint(a.linkCount()).varint(a.size()).varint(a.rdev())
                .signedVarint(a.atimeNs() - previous.atimeNs()).signedVarint(a.mtimeNs() - previous.mtimeNs())
                .signedVarint(a.ctimeNs() - previous.ctimeNs()).signedVarint(a.createdNs() - previous.createdNs())
                .signedVarint(a.version() - previous.version());
        byte[] target = a.target();
        if (target == null) {
            out.varint(0);
        } else {
            out.varint(target.length + 1L).raw(target);
        }
        SourceFacts all = hasLinkCounts ? a.facts() : a.facts().inFormat9();
        SourceFacts known = hasUnconfirmed ? all : all.withUnconfirmed(false);
        (!hasAllFacts ? known.inFormat5() : hasSources ? known : known.inFormat7()).write(facts,
                a.mtimeNs());
        int neededFacts = all.isEmpty() ? factsLength : facts.size();
        Creator creator = a.creator();
        boolean isChange = !creator.equals(previous.creator());
        int neededForCreators = !isChange
                ? creatorBytes
                : creatorBytes + NUMBER_BYTES * (count + 1 - creatorNumbers.size())
                        + (creators.containsKey(creator) ? 0 : CREATOR_BYTES + creator.name().getBytes(UTF_8).length);
        if (length > 0 && out.size() + neededFacts + neededForCreators > maxBytes) {
            return false;
        }
        if (isChange) {
            creatorNumbers.addAll(Collections.nCopies(count - creatorNumbers.size(),
                    creatorNumbers.isEmpty() ? 0 : creatorNumbers.get(creatorNumbers.size() - 1)));
            if (creator.id() != Principals.NO_ID) {
                creators.putIfAbsent(creator, creators.size() + 1);
            }
            creatorNumbers.add(creators.getOrDefault(creator, 0));
        }
        creatorBytes = neededForCreators;
        count++;
        previous = a;
        length = out.size();
        factsLength = neededFacts;
        return true;
    }

    /** Returns the accepted entries. */
    public ByteString finish() {
        return WireValues.wrap(out.finish()).substring(0, length);
    }

    /** Returns the facts of the accepted entries. */
    public ByteString finishFacts() {
        return WireValues.wrap(facts.finish()).substring(0, factsLength);
    }

    /** Stores the accepted entries in a response, with their facts and creators. */
    public ReadDirPlusResponse.Builder finish(ReadDirPlusResponse.Builder response) {
        creators.keySet().forEach(creator -> response.addCreators(WireValues.creator(creator)));
        return response.setPackedEntries(finish()).setPackedFacts(finishFacts()).addAllCreatorNumbers(creatorNumbers);
    }

    /**
     * Decodes the entries of a page of {@code directory}.
     *
     * @throws NamespaceException if the bytes are malformed
     */
    public static List<Entry> decode(long directory, ByteString packed) {
        return decode(directory, packed, ByteString.EMPTY);
    }

    /** Decodes the entries of a page together with its {@code packed_facts}. */
    public static List<Entry> decode(long directory, ByteString packed, ByteString packedFacts) {
        return decode(directory,
                ReadDirPlusResponse.newBuilder().setPackedEntries(packed).setPackedFacts(packedFacts).build());
    }

    /** Decodes the packed entries of a response, with their facts and creators. */
    public static List<Entry> decode(long directory, ReadDirPlusResponse page) {
        List<Entry> entries = new ArrayList<>();
        List<Creator> creators = page.getCreatorsList().stream().map(WireValues::creator).toList();
        ByteReader facts = new ByteReader(page.getPackedFacts().toByteArray());
        ByteReader in = new ByteReader(page.getPackedEntries().toByteArray());
        Attributes last = ZERO;
        try {
            while (in.remaining() > 0) {
                FileName name = FileName.read(in);
                Creator creator = last.creator();
                if (entries.size() < page.getCreatorNumbersCount()) {
                    int number = page.getCreatorNumbers(entries.size());
                    creator = number == 0 ? Creator.NONE : creators.get(number - 1);
                }
                last = readAttributes(in, facts, last, creator);
                entries.add(new Entry(directory, name, last));
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
        return entries;
    }

    private static Attributes readAttributes(ByteReader in, ByteReader facts, Attributes previous, Creator creator) {
        long inode = previous.inode() + in.signedVarint();
        FileType type = WireValues.fileType(in.varint(Integer.MAX_VALUE));
        int mode = (int) in.varint();
        int uid = (int) in.varint();
        int gid = (int) in.varint();
        long linkCount = in.varint();
        long size = in.varint();
        long rdev = in.varint();
        long atimeNs = previous.atimeNs() + in.signedVarint();
        long mtimeNs = previous.mtimeNs() + in.signedVarint();
        long ctimeNs = previous.ctimeNs() + in.signedVarint();
        long createdNs = previous.createdNs() + in.signedVarint();
        long version = previous.version() + in.signedVarint();
        int targetBytes = in.varint(Integer.MAX_VALUE) - 1;
        return new Attributes(inode, type, mode, uid, gid, linkCount, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs,
                version, targetBytes < 0 ? null : in.raw(targetBytes),
                facts.remaining() == 0 ? SourceFacts.NONE : SourceFacts.read(facts, mtimeNs), creator);
    }
}
