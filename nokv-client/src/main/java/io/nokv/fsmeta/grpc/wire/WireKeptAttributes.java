package io.nokv.fsmeta.grpc.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.proto.fsmeta.v1.KeptAttributesInfo;
import io.nokv.proto.fsmeta.v1.ListKeptAttributesRequest;
import io.nokv.proto.fsmeta.v1.ListKeptAttributesResponse;

/** Converts kept attributes and their queries to and from messages. */
public final class WireKeptAttributes {
    private WireKeptAttributes() {}

    static KeptAttributesInfo.Fate fate(KeptAttributes.Fate fate) {
        return KeptAttributesInfo.Fate.valueOf("FATE_" + fate.name());
    }

    static KeptAttributesInfo.Id id(KeptAttributes.Id id) {
        return KeptAttributesInfo.Id.newBuilder().setMatch(id.match()).setBirthNs(id.birthNs()).setInode(id.inode())
                .build();
    }

    static KeptAttributes.Id id(KeptAttributesInfo.Id id) {
        return new KeptAttributes.Id(id.getMatch(), id.getBirthNs(), id.getInode());
    }

    public static ListKeptAttributesRequest request(String mount, KeptAttributes.Query query) {
        return ListKeptAttributesRequest.newBuilder().setMount(mount).setDirectory(query.directory())
                .setSelection(ListKeptAttributesRequest.Selection.valueOf("SELECTION_" + query.selection().name()))
                .addAllMatches(query.matches()).setAfter(ByteString.copyFrom(query.after(), ISO_8859_1))
                .setVersion(query.version()).build();
    }

    public static KeptAttributes.Query query(ListKeptAttributesRequest request) {
        return new KeptAttributes.Query(request.getDirectory(),
                WireScans.constant(KeptAttributes.Selection.class, request.getSelection()),
                request.getMatchesList(), request.getAfter().toString(ISO_8859_1), request.getVersion());
    }

    public static ListKeptAttributesResponse page(KeptAttributes.Page page) {
        ListKeptAttributesResponse.Builder out = ListKeptAttributesResponse.newBuilder()
                .setNext(ByteString.copyFrom(page.next(), ISO_8859_1));
        for (KeptAttributes row : page.rows()) {
            KeptAttributesInfo.Builder info = out.addRowsBuilder().setId(id(row.id())).setFate(fate(row.fate()))
                    .setPath(row.path()).setRelativePath(ByteString.copyFrom(row.relativePath(), ISO_8859_1))
                    .setEntry(WireValues.inode(row.entry())).setHeir(row.heir()).setNotBeforeMs(row.notBeforeMillis())
                    .setKeptAtMs(row.keptAtMillis()).addAllAncestors(row.ancestors());
            row.xattrs().forEach(xattr -> info.addAttributesBuilder().setName(ByteString.copyFrom(xattr.name().bytes()))
                    .setValue(ByteString.copyFrom(xattr.value())));
        }
        return out.build();
    }

    public static KeptAttributes.Page page(ListKeptAttributesResponse response) {
        return new KeptAttributes.Page(response.getRowsList().stream().map(WireKeptAttributes::row).toList(),
                response.getNext().toString(ISO_8859_1));
    }

    private static KeptAttributes row(KeptAttributesInfo info) {
        return new KeptAttributes(id(info.getId()), WireScans.constant(KeptAttributes.Fate.class, info.getFate()),
                info.getPath(),
                info.getRelativePath().toString(ISO_8859_1), WireValues.attributes(info.getEntry()), info.getHeir(),
                info.getNotBeforeMs(), info.getKeptAtMs(),
                info.getAttributesList().stream()
                        .map(each -> new Xattr(XattrName.of(each.getName().toByteArray()),
                                each.getValue().toByteArray()))
                        .toList(),
                info.getAncestorsList());
    }
}
