package io.nokv.server.relay;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.sql.catalog.FileRow;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change as one line of JSON. The members have the names of the columns of the table {@code changes}, and are omitted where those are NULL. Ids,
 * versions and inode numbers are strings, because many parsers round numbers above 2^53. A requeued change arrives after changes with higher ids,
 * and has the member {@code requeued}.
 */
public record ChangeLine(long id, String json) {
    static ChangeLine of(String mount, JournalEntry change) {
        ObjectNode out = JsonNodeFactory.instance.objectNode().put("mount", mount).put("id", Long.toString(change.id()))
                .put("version", Long.toString(change.version()))
                .put("changed_at", Instant.ofEpochMilli(change.timeMillis()).toString())
                .put("operation", change.kind().name());
        putText(out, "cause", change.cause() == JournalEntry.Cause.NONE ? "" : change.cause().name());
        putName(out, "path", change.path());
        putName(out, "old_path", change.oldPath());
        putText(out, "user_name", change.user());
        putText(out, "inode", change.inode() == 0 ? "" : Long.toString(change.inode()));
        JournalEntry.State either = change.after() != null ? change.after() : change.before();
        if (either != null) {
            out.put("type", either.attributes().type().name());
            putName(out, "target", either.attributes().target());
        }
        putState(out, "", change.after());
        putState(out, "old_", change.before());
        if (!change.details().isEmpty()) {
            change.details().forEach(out.putObject("details")::put);
        }
        List<String> fields = change.changedFields();
        if (fields != null) {
            fields.forEach(out.putArray("changed_fields")::add);
        }
        if (change.sizeDelta() != null) {
            out.put("size_delta", change.sizeDelta());
        }
        if (change.treeBytes() != null) {
            out.put("tree_bytes", change.treeBytes());
        }
        putText(out, "principal", change.principal());
        if (change.requeued()) {
            out.put("requeued", true);
        }
        return new ChangeLine(change.id(), out.toString());
    }

    private static void putState(ObjectNode out, String prefix, JournalEntry.@Nullable State state) {
        if (state == null) {
            return;
        }
        Attributes inode = state.attributes();
        out.put(prefix + "size", inode.size()).put(prefix + "mode", inode.mode())
                .put(prefix + "uid", Integer.toUnsignedLong(inode.uid()))
                .put(prefix + "gid", Integer.toUnsignedLong(inode.gid())).put(prefix + "link_count", inode.linkCount())
                .put(prefix + "mtime", Instant.ofEpochSecond(0, inode.mtimeNs()).toString());
        List<Xattr> xattrs = state.xattrs();
        if (xattrs != null) {
            ObjectNode values = out.putObject(prefix + "xattrs");
            xattrs.forEach(xattr -> values.put(xattr.name().escaped(), FileRow.textOf(xattr.value())));
        }
        putText(out, prefix + "location", state.location());
        putText(out, prefix + "version_id", state.versionId());
        putText(out, prefix + "etag", state.etag());
        putText(out, prefix + "checksum", state.checksum());
    }

    private static void putName(ObjectNode out, String member, byte @Nullable [] name) {
        putText(out, member, name == null ? "" : NameEscapes.escape(name));
    }

    private static void putText(ObjectNode out, String member, String text) {
        if (!text.isEmpty()) {
            out.put(member, text);
        }
    }
}
