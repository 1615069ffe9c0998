/**
 * The gateways. Requests of S3 clients arrive in {@link io.nokv.gateway.s3}, and those of the kernel in {@link io.nokv.gateway.fuse}. Both retry their
 * calls under a persistent {@link io.nokv.fsmeta.client.RetryPolicy}.
 */
package io.nokv.gateway;
