package io.nokv.sql.engine;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.json.Jsonb;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A watch of a subtree as notifications. Their fields are the columns of WATCH_SUBTREE, as texts, because many JSON parsers round large numbers. */
record SubtreeNotifications(Namespace.Watch watch) implements Notifications {
    static Notifications open(LocalNamespace namespace, String directory, String mount) {
        if (!directory.startsWith("/") && !directory.contains(":/")) {
            throw SqlState.NOT_SUPPORTED
                    .failure("the channel name must be the path of a directory, as in LISTEN \"/data\"");
        }
        try (NamespaceView view = namespace.view(0)) {
            NamespacePath path = NamespacePath.parse(directory, mount);
            return new SubtreeNotifications(namespace.watchSubtree(path.mount(), path.directory(view).inode(), 0));
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public @Nullable String next(long timeoutMillis) {
        WatchEvent event;
        try {
            event = watch.next(timeoutMillis);
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
        if (event == null) {
            return null;
        }
        TableFunction.WatchRow row = new TableFunction.WatchRow(event.cursor(), event);
        Map<String, @Nullable String> fields = new HashMap<>();
        for (TableColumn column : TableFunction.WATCH_SUBTREE.columns()) {
            fields.put(column.name(), Objects.toString(column.reader().read(event.mount(), row), null));
        }
        return Jsonb.ofTexts(fields).toString();
    }

    @Override
    public void close() {
        watch.close();
    }
}
