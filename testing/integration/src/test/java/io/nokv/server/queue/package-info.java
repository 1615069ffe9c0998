/** Workers that claim items with SKIP LOCKED, for the tests of each kind of deployment. */
package io.nokv.server.queue;
