package io.nokv.load.follow;

import io.nokv.fsmeta.api.NamespaceException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes a list of items so that a rejected item does not hold back the others. It halves a rejected list until it has found the items that fail alone.
 *
 * @param writer writes some of the items, in their order; it may be called again with items that it has already written
 * @param setAside receives each item that is left unwritten, with the reason
 */
public record IsolatedWrites<T>(Problems problems, Consumer<List<T>> writer, BiConsumer<T, String> setAside) {
    /** Writes the items. It rethrows a failure that is not caused by an item, such as a timeout. */
    public void write(List<T> items) {
        try {
            writer.accept(items);
        } catch (NamespaceException e) {
            if (!isCausedByItem(e)) {
                throw e;
            }
            // With a full quota every item fails, and to find that out for each would stall the follower.
            if (items.size() == 1 || problems.isFull()) {
                items.forEach(item -> setAside.accept(item, String.valueOf(e.getMessage())));
            } else if (!items.isEmpty()) {
                write(items.subList(0, items.size() / 2));
                write(items.subList(items.size() / 2, items.size()));
            }
        }
    }

    public static boolean isCausedByItem(NamespaceException failure) {
        return switch (failure.reason()) {
            case QUOTA_EXCEEDED, TOO_LARGE, INVALID_ARGUMENT, OPERATION_NOT_PERMITTED, TOO_MANY_LINKS, NAME_TOO_LONG,
                    PATH_TOO_LONG, INVALID_NAME ->
                true;
            default -> false;
        };
    }
}
