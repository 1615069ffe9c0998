package io.nokv.gateway.s3;

import io.nokv.gateway.GatewayMetrics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The listener of an S3 gateway, and its authentication.
 *
 * @param tls null for plain HTTP
 * @param keys null to accept unsigned requests, which have the privileges of the gateway
 * @param rejectsBrowsers whether requests that a web page could have sent are rejected. Without keys, any page that the user visits could otherwise read
 *            and change the mount
 * @param copySourcePlusIsSpace whether a plus sign in {@code x-amz-copy-source} stands for a space
 */
public record S3ServerOptions(InetSocketAddress address, @Nullable SSLContext tls, @Nullable AccessKeys keys,
        boolean rejectsBrowsers, boolean copySourcePlusIsSpace, GatewayMetrics metrics) {
    public S3ServerOptions(InetSocketAddress address, @Nullable SSLContext tls, @Nullable AccessKeys keys,
            boolean rejectsBrowsers, boolean copySourcePlusIsSpace) {
        this(address, tls, keys, rejectsBrowsers, copySourcePlusIsSpace, GatewayMetrics.NONE);
    }

    public S3ServerOptions(InetSocketAddress address, @Nullable SSLContext tls, @Nullable AccessKeys keys,
            boolean rejectsBrowsers) {
        this(address, tls, keys, rejectsBrowsers, false);
    }

    /** Returns the options for plain HTTP on a loopback port, or on any free one for 0. */
    public static S3ServerOptions onLoopback(int port, @Nullable AccessKeys keys) {
        return new S3ServerOptions(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), null, keys, false);
    }
}
