package io.nokv.raft.snapshot;

import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.file.ScrubReport;
import io.nokv.lsm.transfer.ExportScrub;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The verification of the snapshots that a stopped store was sending or receiving. */
public final class SnapshotScrub {
    private SnapshotScrub() {}

    /** Verifies the transfers in {@code root}. It skips pieces that have not arrived. */
    public static void run(Vfs vfs, String root, ScrubReport report) {
        if (!vfs.exists(root)) {
            return;
        }
        for (String name : vfs.list(root)) {
            String path = root + "/" + name;
            if (name.startsWith(Staging.OUT)) {
                ExportScrub.run(vfs, path, report);
            } else if (name.startsWith(Staging.IN) && name.endsWith(Staging.MANIFEST)) {
                report.verify(path, () -> verifyIncoming(vfs, path, report));
            }
        }
    }

    private static void verifyIncoming(Vfs vfs, String manifestPath, ScrubReport report) {
        Manifest manifest = Manifest.decode(VfsIo.readAll(vfs, manifestPath));
        String directory = manifestPath.substring(0, manifestPath.length() - Staging.MANIFEST.length());
        for (int i = 0; i < manifest.files().size(); i++) {
            int file = i;
            String path = directory + "/" + manifest.files().get(file).name();
            if (vfs.exists(path)) {
                report.verify(path, () -> verifyPieces(vfs, path, manifest, file));
            }
        }
    }

    private static void verifyPieces(Vfs vfs, String path, Manifest manifest, int file) {
        try (VfsFile in = vfs.open(path, Vfs.Mode.READ)) {
            for (int piece = 0; manifest.has(file, piece); piece++) {
                long offset = (long) piece * manifest.chunkBytes();
                byte[] bytes = new byte[manifest.chunkLength(file, piece)];
                if (offset + bytes.length > in.size()) {
                    return;
                }
                VfsIo.readFully(in, offset, ByteBuffer.wrap(bytes));
                // Pieces can arrive out of order, which leaves holes of zeros.
                if (Manifest.crc(bytes, 0, bytes.length) != manifest.crc(file, piece)
                        && !Arrays.equals(bytes, new byte[bytes.length])) {
                    throw NokvException.corruption(path, offset,
                            "a snapshot chunk does not match its checksum; the node will fetch it again");
                }
            }
        }
    }
}
