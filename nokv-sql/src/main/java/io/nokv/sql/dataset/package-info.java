/** Functions for datasets: path patterns, stable hashes, random numbers, samples, and versions by name. */
package io.nokv.sql.dataset;
