package io.nokv.sql.exec.region;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The rows of a fragment, part by part. A part that its region declines runs on this node. Nothing runs before the first row is requested. */
public final class FragmentResults implements Cursor {
    private static final int FIRST_PAGE_BYTES = 32 << 10;
    private static final int MAX_PAGE_DOUBLINGS = 5;
    /** A larger request is the same in all calls, so that it travels to each node only once. */
    private static final int MAX_VARYING_BYTES = 2 << 10;
    private static final int FIXED_PAGE_BYTES = 256 << 10;

    /** The scan of one mount. If {@code regions} is null, it reads {@code view} on this node. */
    record Input(NamespaceView view, ScanExtent extent, @Nullable RegionScans regions) {}

    private final Fragment fragment;
    private final Execution x;
    private final Iterator<Input> inputs;
    private final byte[] request;
    private final AtomicInteger calls = new AtomicInteger();
    private @Nullable ScanExtent extent;
    private @Nullable Rows<RegionScans.Part> parts;
    private Cursor rows = Cursor.empty();
    private boolean closed;

    private FragmentResults(Fragment fragment, Execution x, List<Input> inputs, byte[] request) {
        this.fragment = fragment;
        this.x = x;
        this.inputs = inputs.iterator();
        this.request = request;
    }

    /** Returns the results for a scan whose views select its rows. Returns null if {@code regions} is null, or if a parameter cannot be sent. */
    public static @Nullable Cursor of(Fragment fragment, Execution x, NamespaceView view, String mount,
            @Nullable RegionScans regions) {
        return of(fragment, x, List.of(new Input(view, ScanExtent.ofView(mount), regions)));
    }

    /** Returns null if no input has regions, or if a parameter cannot be sent. */
    static @Nullable Cursor of(Fragment fragment, Execution x, List<Input> inputs) {
        byte[] request = inputs.stream().allMatch(input -> input.regions == null)
                ? null
                : FragmentRunner.request(fragment, x);
        return request == null ? null : new FragmentResults(fragment, x, inputs, request);
    }

    @Override
    public Object @Nullable [] next() {
        while (!closed) {
            x.tick();
            Object[] row = rows.next();
            if (row != null) {
                return row;
            }
            rows.close();
            rows = Cursor.empty();
            switch (parts == null ? null : parts.next()) {
                case RegionScans.Computed computed -> rows = FragmentRunner.rows(fragment, computed.result(), x);
                case RegionScans.Declined declined -> rows = runHere(declined.view());
                case null -> nextInput();
            }
        }
        return null;
    }

    private void nextInput() {
        if (!inputs.hasNext()) {
            close();
            return;
        }
        closeParts();
        Input input = inputs.next();
        extent = input.extent;
        if (input.regions == null) {
            rows = runHere(input.view);
        } else if (request.length + fragment.statement().relations().length > MAX_VARYING_BYTES) {
            parts = input.regions.run(() -> Bytes.EMPTY,
                    FragmentRunner.forCall(fragment, request, input.extent, FIXED_PAGE_BYTES),
                    fragment.eager(), x.cancellation()::tickOfWait);
        } else {
            parts = input.regions.run(
                    () -> FragmentRunner.forCall(fragment, request, input.extent,
                            FIRST_PAGE_BYTES << Math.min(calls.getAndIncrement(), MAX_PAGE_DOUBLINGS)),
                    Bytes.EMPTY, fragment.eager(), x.cancellation()::tickOfWait);
        }
    }

    private Cursor runHere(NamespaceView part) {
        return x.open(fragment.rows(), ReadRequest.ORDERED, fragment.scan(),
                new ScanExtent.Slice(part, List.of(Objects.requireNonNull(extent)), false));
    }

    private void closeParts() {
        if (parts != null) {
            parts.close();
            parts = null;
        }
    }

    @Override
    public void close() {
        closed = true;
        rows.close();
        closeParts();
    }
}
