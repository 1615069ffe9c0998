package io.nokv.fsmeta.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;

/**
 * The buffers into which the server reads from its sockets. Without TLS, an unread frame retains its whole buffer. Netty would always use direct memory, of
 * which a small server has less than its limits on requests allow. These buffers follow the allocator's preference, so a small server uses the heap.
 */
final class ReadBuffers extends AdaptiveRecvByteBufAllocator {
    @Override
    @SuppressWarnings("deprecation") // The overridden method returns this type.
    public Handle newHandle() {
        return new DelegatingHandle(super.newHandle()) {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return allocator.buffer(guess());
            }
        };
    }
}
