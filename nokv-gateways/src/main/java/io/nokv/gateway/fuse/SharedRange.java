package io.nokv.gateway.fuse;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Operation;
import java.util.ArrayList;
import java.util.List;

/** A range of a file that copy_file_range(2) copies by reference to its blobs. */
record SharedRange(long offset, long length, List<Extent> extents) {
    /** A smaller part of a file is not worth a commit of its own. */
    private static final int MIN_PART_BYTES = 256 << 10;
    /** The reply has 32 bits for the length. */
    private static final int MAX_BYTES = 1 << 30;
    private static final int MAX_EXTENTS = 1_000;

    /**
     * Reads the references of a range, or of its beginning if it has many.
     *
     * @throws Errno.Refusal EOPNOTSUPP if the range is small or not in blobs. The kernel then copies its bytes
     */
    static SharedRange read(MountContents contents, Node source, long offset, long length) {
        if (length < Math.min(MIN_PART_BYTES, source.known().size() - offset)) {
            throw new Errno.Refusal(Errno.EOPNOTSUPP);
        }
        long wanted = Math.min(length, MAX_BYTES);
        ContentPage page = contents.namespace().contents().read(contents.mount(), source.inode(), offset, wanted,
                MAX_EXTENTS, 0);
        Content content = page.content();
        if (content.kind() != Content.Kind.EXTENTS) {
            throw new Errno.Refusal(Errno.EOPNOTSUPP);
        }
        long end = page.next() == 0 ? content.size() : content.extents().getLast().end();
        return new SharedRange(offset, Math.clamp(end - offset, 0, wanted), content.extents());
    }

    /** Returns the steps that put the range, with its holes, at an offset of a file with extents. */
    List<Operation> writeTo(String mount, long inode, long target, long timeNs) {
        List<Operation> steps = new ArrayList<>();
        steps.add(new Mutation.WriteContent(mount, inode, new ContentChange.Punch(target, length), timeNs));
        if (!extents.isEmpty()) {
            steps.add(new Mutation.WriteContent(mount, inode, new ContentChange.Write(
                    extents.stream().map(extent -> extent.at(extent.offset() - offset + target)).toList()), timeNs));
        }
        steps.add(new Mutation.SetAttr(mount, inode, null, null, null, target + length, null, timeNs, timeNs)
                .with(Mutation.SetAttrOption.SIZE_AT_LEAST));
        return steps;
    }
}
