package io.nokv.fsmeta.access;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileContent;
import io.nokv.fsmeta.api.FileExtent;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rights that contents, uploads and the release queue need. */
class GuardedContentsTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final long home = fs.mkdir(ROOT, "home");
    private final long hidden = fs.file(ROOT, "hidden");
    private final long own = fs.file(home, "own");

    @AfterEach
    void close() {
        fs.close();
    }

    private LocalNamespace user(long directory, Privilege privilege) {
        Users users = fs.namespace().users();
        users.create("root", null, true);
        users.create("ada", null, false);
        users.grant("ada", MOUNT, directory, privilege);
        return new AccessControl(fs.namespace(), false).as("ada");
    }

    private static Mutation write(long file, BlobId blob) {
        return new Mutation.WriteContent(MOUNT, file, new ContentChange.Write(List.of(new Extent(0, 1, blob, 0))));
    }

    @Test
    void aWriterOfOneDirectoryUploadsAndSeesOnlyItsOwnContents() {
        LocalNamespace ada = user(home, Privilege.WRITE);
        List<BlobId> blobs = ada.contents().beginUploads(MOUNT, home, 2, 0).blobs();
        fs.apply(write(hidden, blobs.getLast()));
        ada.apply(write(own, blobs.getFirst()), null);
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.apply(write(hidden, blobs.getFirst()), null)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.contents().read(MOUNT, hidden, 0, 0, 1, 0)));
        assertNull(ada.contents().readAll(MOUNT, List.of(hidden, own), 0).getFirst());
        assertEquals(1, ada.contents().readDirPlus(MOUNT, home, null, 10, 0).contents().getFirst().content().size());
        try (NamespaceView view = ada.view(0);
                Rows<FileExtent> extents = view.scanExtents(MOUNT, 0, 0);
                Rows<FileContent> contents = view.scanContents(MOUNT, 0, 0)) {
            assertEquals(List.of(own, own), List.of(extents.next().inode(), contents.next().inode()));
            assertNull(extents.next());
            assertNull(contents.next());
        }
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.contents().released(MOUNT, null, 1)));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.contents().measureRetained(MOUNT)));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.contents().blobStates(MOUNT, blobs)));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.contents().acknowledge(MOUNT, blobs)));
    }

    @Test
    void aReaderChangesNothing() {
        List<BlobId> blobs = fs.namespace().contents().beginUploads(MOUNT, 0, 1, 0).blobs();
        LocalNamespace ada = user(ROOT, Privilege.READ);
        assertEquals(Content.none(0), ada.contents().read(MOUNT, hidden, 0, 0, 1, 0).content());
        for (Runnable call : List.<Runnable>of(() -> ada.contents().beginUploads(MOUNT, 0, 1, 0),
                () -> ada.contents().renewUploads(MOUNT, blobs, 0), () -> ada.contents().abortUploads(MOUNT, blobs),
                () -> ada.contents().released(MOUNT, null, 1), () -> ada.apply(write(own, blobs.getFirst()), null))) {
            assertEquals(Reason.NOT_PERMITTED, refusal(call));
        }
    }

    @Test
    void aWriterOfTheMountDrainsTheQueueButAdoptsNothing() {
        Contents ada = user(ROOT, Privilege.WRITE).contents();
        List<BlobId> blobs = ada.beginUploads(MOUNT, 0, 1, 0).blobs();
        ada.abortUploads(MOUNT, blobs);
        assertEquals(blobs, ada.released(MOUNT, null, 1));
        ada.acknowledge(MOUNT, blobs);
        assertEquals(List.of(BlobState.UNKNOWN), ada.blobStates(MOUNT, blobs));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.setStorage(MOUNT, MountStorage.NONE)));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.setOption(MOUNT, MountOption.SERVE_BLOBS, true)));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.listBlobs(MOUNT, "")));
        assertEquals(Reason.NOT_PERMITTED,
                refusal(() -> ada.moveBlobs(MOUNT, BlobMove.Phase.COPYING, 0, new BlobMove.Store("/new", "", ""))));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.adoptBlobs(MOUNT, blobs, 0)));
    }
}
