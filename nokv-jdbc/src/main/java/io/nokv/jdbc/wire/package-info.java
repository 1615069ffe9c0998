/** The frequent messages of Avatica's protocol without protobuf's objects, for the driver and the server. */
package io.nokv.jdbc.wire;
