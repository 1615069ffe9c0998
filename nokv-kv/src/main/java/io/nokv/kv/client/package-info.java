/** Reads and commits on the rows of one engine, and the types that the layers above see of any store. */
package io.nokv.kv.client;
