/** Tests of the messages that are written and read without protobuf's objects. */
package io.nokv.jdbc.wire;
