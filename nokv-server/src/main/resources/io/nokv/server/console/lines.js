// The comparison of two lists of lines, by Myers' algorithm.

/** Beyond this many added and removed lines, everything between the first and the last difference counts as replaced. */
const MAX_EDITS = 2000;

/** Returns the pairs of indexes of the lines that both lists keep, in order. */
function common(a, b) {
  const trace = [];
  const goesDown = (previous, d, k) => k === -d || (k !== d && previous[k + d - 2] < previous[k + d]);
  for (let d = 0; d <= MAX_EDITS; d++) {
    // The furthest index of `a` on each diagonal k is stored at k + d.
    const [previous, reach] = [trace[d - 1], new Int32Array(2 * d + 1)];
    trace.push(reach);
    for (let k = -d; k <= d; k += 2) {
      let x = d === 0 ? 0 : goesDown(previous, d, k) ? previous[k + d] : previous[k + d - 2] + 1;
      while (x < a.length && x - k < b.length && a[x] === b[x - k]) {
        x++;
      }
      reach[k + d] = x;
      if (x >= a.length && x - k >= b.length) {
        const pairs = [];
        for (let [step, diagonal] = [d, k]; step >= 0; step--) {
          const down = step > 0 && goesDown(trace[step - 1], step, diagonal);
          const start = step === 0 ? 0 : down ? trace[step - 1][diagonal + step] : trace[step - 1][diagonal + step - 2] + 1;
          for (let i = trace[step][diagonal + step] - 1; i >= start; i--) {
            pairs.push([i, i - diagonal]);
          }
          diagonal += down ? 1 : -1;
        }
        return pairs.reverse();
      }
    }
  }
  return [];
}

/** Returns the rows of a side-by-side view: `before` and `after` are indexes or null, and `isSame` says that the line is unchanged. */
export function alignLines(a, b) {
  let [head, tail] = [0, 0];
  const shorter = Math.min(a.length, b.length);
  while (head < shorter && a[head] === b[head]) {
    head++;
  }
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) {
    tail++;
  }
  const kept = [...Array.from({ length: head }, (_, i) => [i, i]),
    ...common(a.slice(head, a.length - tail), b.slice(head, b.length - tail)).map(([i, j]) => [i + head, j + head]),
    ...Array.from({ length: tail }, (_, i) => [a.length - tail + i, b.length - tail + i])];
  const rows = [];
  let [i, j] = [0, 0];
  for (const [nextI, nextJ] of [...kept, [a.length, b.length]]) {
    while (i < nextI || j < nextJ) {
      rows.push({ before: i < nextI ? i++ : null, after: j < nextJ ? j++ : null, isSame: false });
    }
    if (i < a.length) {
      rows.push({ before: i++, after: j++, isSame: true });
    }
  }
  return rows;
}
