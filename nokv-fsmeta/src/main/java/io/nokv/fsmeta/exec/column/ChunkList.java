package io.nokv.fsmeta.exec.column;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cached chunks of one mount, sorted and disjoint. Immutable. */
final class ChunkList {
    static final ChunkList EMPTY = new ChunkList(new Chunk[0], new long[0]);

    private final Chunk[] chunks;
    /** The end of each chunk. */
    private final long[] ends;

    private ChunkList(Chunk[] chunks, long[] ends) {
        this.chunks = chunks;
        this.ends = ends;
    }

    static ChunkList of(List<Chunk> chunks) {
        return new ChunkList(chunks.toArray(Chunk[]::new), chunks.stream().mapToLong(chunk -> chunk.to).toArray());
    }

    List<Chunk> all() {
        return Arrays.asList(chunks);
    }

    /** Returns the chunk that covers a group, or else the next chunk, or null. */
    @Nullable
    Chunk atOrAfter(long group) {
        int index = indexOf(group);
        return index == chunks.length ? null : chunks[index];
    }

    private int indexOf(long group) {
        int found = Arrays.binarySearch(ends, group);
        return found < 0 ? -found - 1 : found + 1;
    }

    /** Returns about the number of chunks in a range of groups. */
    int count(long from, long to) {
        return indexOf(to) - indexOf(from);
    }

    List<Chunk> overlapping(Chunk chunk) {
        int first = indexOf(chunk.from);
        int end = first;
        while (end < chunks.length && chunks[end].from < chunk.to) {
            end++;
        }
        return all().subList(first, end);
    }

    /** Returns this list with a chunk in place of those that it overlaps. */
    ChunkList with(Chunk chunk) {
        int first = indexOf(chunk.from);
        int end = first + overlapping(chunk).size();
        int after = chunks.length - end;
        Chunk[] newChunks = Arrays.copyOf(chunks, first + 1 + after);
        long[] newEnds = Arrays.copyOf(ends, newChunks.length);
        newChunks[first] = chunk;
        newEnds[first] = chunk.to;
        System.arraycopy(chunks, end, newChunks, first + 1, after);
        System.arraycopy(ends, end, newEnds, first + 1, after);
        return new ChunkList(newChunks, newEnds);
    }
}
