package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.Test;

/** Unread uploads must not exhaust the direct memory of a small server, which prefers the heap. */
final class ReadBuffersTest {
    @Test
    void readsFollowThePreferenceOfTheAllocator() {
        for (boolean prefersDirect : new boolean[]{false, true}) {
            UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(prefersDirect);
            ByteBuf usual = allocator.buffer(1);
            ByteBuf read = new ReadBuffers().newHandle().allocate(allocator);
            assertEquals(usual.isDirect(), read.isDirect());
            usual.release();
            read.release();
        }
    }
}
