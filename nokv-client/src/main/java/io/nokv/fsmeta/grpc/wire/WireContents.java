package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.proto.fsmeta.v1.ByteRange;
import io.nokv.proto.fsmeta.v1.Compaction;
import io.nokv.proto.fsmeta.v1.ContentKind;
import io.nokv.proto.fsmeta.v1.ExtentList;
import io.nokv.proto.fsmeta.v1.GetBlobStatesResponse;
import io.nokv.proto.fsmeta.v1.MountInfo;
import io.nokv.proto.fsmeta.v1.UploadsResponse;
import io.nokv.proto.fsmeta.v1.WriteContentRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** The conversion of contents and blob ids to messages and back. */
public final class WireContents {
    private WireContents() {}

    public static ByteString blob(BlobId blob) {
        return WireValues.wrap(blob.bytes());
    }

    public static BlobId blob(ByteString bytes) {
        return BlobId.of(bytes.toByteArray());
    }

    public static List<ByteString> blobBytes(List<BlobId> blobs) {
        return blobs.stream().map(WireContents::blob).toList();
    }

    public static List<BlobId> blobs(List<ByteString> bytes) {
        return bytes.stream().map(WireContents::blob).toList();
    }

    public static List<io.nokv.proto.fsmeta.v1.Extent> messages(List<Extent> extents) {
        return extents.stream().map(e -> io.nokv.proto.fsmeta.v1.Extent.newBuilder().setOffset(e.offset())
                .setLength(e.length()).setBlob(blob(e.blob())).setBlobOffset(e.blobOffset())
                .setChecksumOffset(e.checksumOffset()).build()).toList();
    }

    public static List<Extent> extents(List<io.nokv.proto.fsmeta.v1.Extent> messages) {
        return messages.stream()
                .map(e -> new Extent(e.getOffset(), e.getLength(), blob(e.getBlob()), e.getBlobOffset(),
                        e.getChecksumOffset()))
                .toList();
    }

    /** Returns the checksum of a message with bytes of a blob. */
    public static int crc32(byte[] bytes, int offset, int length) {
        CRC32 crc = new CRC32();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    public static io.nokv.proto.fsmeta.v1.Content content(ContentPage page) {
        return content(page.content(), page.next());
    }

    private static io.nokv.proto.fsmeta.v1.Content content(Content content, long next) {
        ContentKind kind = switch (content.kind()) {
            case NONE -> ContentKind.CONTENT_KIND_NONE;
            case EXTENTS -> ContentKind.CONTENT_KIND_EXTENTS;
            case LOCATION -> ContentKind.CONTENT_KIND_LOCATION;
            case INLINE -> ContentKind.CONTENT_KIND_INLINE;
        };
        return io.nokv.proto.fsmeta.v1.Content.newBuilder().setKind(kind).setSize(content.size())
                .addAllExtents(messages(content.extents())).setLocation(content.location())
                .setData(WireValues.wrap(content.data())).setChecksum(content.checksum()).setNext(next)
                .setVersionId(content.versionId()).setEtag(content.etag()).build();
    }

    /** Converts a response. Throws UNSUPPORTED for a kind that this client does not know. */
    public static ContentPage page(io.nokv.proto.fsmeta.v1.Content message, long version) {
        return new ContentPage(content(message, Reason.UNSUPPORTED), message.getNext(), version);
    }

    static Content content(io.nokv.proto.fsmeta.v1.Content message, Reason ofUnknownKind) {
        Content.Kind kind = switch (message.getKind()) {
            case CONTENT_KIND_NONE -> Content.Kind.NONE;
            case CONTENT_KIND_EXTENTS -> Content.Kind.EXTENTS;
            case CONTENT_KIND_LOCATION -> Content.Kind.LOCATION;
            case CONTENT_KIND_INLINE -> Content.Kind.INLINE;
            case CONTENT_KIND_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(ofUnknownKind,
                    "content kind " + message.getKindValue() + " is not NONE, EXTENTS, LOCATION or INLINE");
        };
        return new Content(kind, message.getSize(), extents(message.getExtentsList()), message.getLocation(),
                message.getData().toByteArray(), message.getChecksum(), message.getVersionId(), message.getEtag());
    }

    @SuppressWarnings("IfChainToSwitch") // Java 17 has no switch over types.
    public static WriteContentRequest write(Mutation.WriteContent m, @Nullable RequestId id) {
        WriteContentRequest.Builder out = WriteContentRequest.newBuilder().setMount(m.mount()).setInode(m.inode());
        ContentChange change = m.change();
        if (change instanceof ContentChange.Replace c) {
            out.setReplace(content(c.content(), 0));
        } else if (change instanceof ContentChange.Write c) {
            out.setWrite(ExtentList.newBuilder().addAllExtents(messages(c.extents())));
        } else if (change instanceof ContentChange.Append c) {
            out.setAppend(ExtentList.newBuilder().addAllExtents(messages(c.extents())));
        } else if (change instanceof ContentChange.Truncate c) {
            out.setTruncate(c.size());
        } else if (change instanceof ContentChange.Punch c) {
            out.setPunch(ByteRange.newBuilder().setOffset(c.offset()).setLength(c.length()));
        } else if (change instanceof ContentChange.Compact c) {
            out.setCompact(Compaction.newBuilder().addAllExpected(messages(c.expected()))
                    .addAllReplacement(messages(c.replacement())));
        } else if (change instanceof ContentChange.SetChecksum c) {
            out.setChecksum(c.checksum());
        } else {
            throw new IllegalArgumentException("unknown content change: " + change.getClass().getName());
        }
        Long mtimeNs = m.mtimeNs();
        if (mtimeNs != null) {
            out.setMtimeNs(mtimeNs);
        }
        if (id != null) {
            out.setRequestId(WireRequests.id(id));
        }
        return out.build();
    }

    public static Mutation.WriteContent write(WriteContentRequest q) {
        if (q.getReplace().getNext() != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot replace the file content with an incomplete list of extents (its paging field `next` "
                            + "is " + q.getReplace().getNext()
                            + "); clear `next`, and write the remaining extents in further calls");
        }
        ContentChange change = switch (q.getChangeCase()) {
            case REPLACE -> new ContentChange.Replace(content(q.getReplace(), Reason.INVALID_ARGUMENT));
            case WRITE -> new ContentChange.Write(extents(q.getWrite().getExtentsList()));
            case APPEND -> new ContentChange.Append(extents(q.getAppend().getExtentsList()));
            case TRUNCATE -> new ContentChange.Truncate(q.getTruncate());
            case PUNCH -> new ContentChange.Punch(q.getPunch().getOffset(), q.getPunch().getLength());
            case COMPACT -> new ContentChange.Compact(extents(q.getCompact().getExpectedList()),
                    extents(q.getCompact().getReplacementList()));
            case CHECKSUM -> new ContentChange.SetChecksum(q.getChecksum());
            case CHANGE_NOT_SET -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the WriteContent request specifies no change, or a kind of change that this server does "
                            + "not support");
        };
        return new Mutation.WriteContent(WireRequests.mount(q.getMount()), q.getInode(), change,
                q.hasMtimeNs() ? q.getMtimeNs() : null);
    }

    public static UploadsResponse uploads(Uploads uploads) {
        return UploadsResponse.newBuilder().addAllBlobs(blobBytes(uploads.blobs()))
                .setExpiresAtMs(uploads.expiresAtMillis()).build();
    }

    public static Uploads uploads(UploadsResponse response) {
        return new Uploads(blobs(response.getBlobsList()), response.getExpiresAtMs());
    }

    public static io.nokv.proto.fsmeta.v1.MountStorage storage(MountStorage storage) {
        return io.nokv.proto.fsmeta.v1.MountStorage.newBuilder().setBlobStore(storage.blobStore())
                .addAllLocationPrefixes(storage.locationPrefixes()).setS3Endpoint(storage.s3Endpoint())
                .setS3Region(storage.s3Region()).setInlineBytes(storage.inlineBytes()).build();
    }

    public static MountStorage storage(io.nokv.proto.fsmeta.v1.MountStorage message) {
        return new MountStorage(message.getBlobStore(), message.getLocationPrefixesList(), message.getS3Endpoint(),
                message.getS3Region(), message.getInlineBytes());
    }

    public static GetBlobStatesResponse.State state(BlobState state) {
        return GetBlobStatesResponse.State.valueOf("STATE_" + state.name());
    }

    public static BlobState state(GetBlobStatesResponse.State state) {
        return switch (state) {
            case STATE_UNKNOWN -> BlobState.UNKNOWN;
            case STATE_UPLOADING -> BlobState.UPLOADING;
            case STATE_REFERENCED -> BlobState.REFERENCED;
            case STATE_RELEASED -> BlobState.RELEASED;
            case STATE_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "the server sent a blob state that is unknown to this client; upgrade the client");
        };
    }

    public static MountInfo.Option option(MountOption option) {
        return switch (option) {
            case SERVE_BLOBS -> MountInfo.Option.OPTION_SERVE_BLOBS;
            case POSIX_DEFAULTS -> MountInfo.Option.OPTION_POSIX_DEFAULTS;
            case PRIVATE_FILES -> MountInfo.Option.OPTION_PRIVATE_FILES;
        };
    }

    /** Returns the option, or nothing if this release does not know it. */
    public static Optional<MountOption> option(MountInfo.Option wire) {
        return Stream.of(MountOption.values()).filter(one -> option(one) == wire).findAny();
    }
}
