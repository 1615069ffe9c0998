/** The fixture for a server in the JVM of a test. Other modules get it from the test jar. */
package io.nokv.server.testing;
