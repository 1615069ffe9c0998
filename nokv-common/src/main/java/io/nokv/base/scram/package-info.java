/**
 * Password hashing for SCRAM-SHA-256, shared by the server, the gRPC client and the JDBC driver. {@link io.nokv.base.scram.SaslPrep} normalizes a
 * password, and {@link io.nokv.base.scram.ScramKeys} derives the keys and proofs from it. The callers exchange the messages.
 */
package io.nokv.base.scram;
