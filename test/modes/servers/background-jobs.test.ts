import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { failedJobIn, hasUnwatchedJob, withWatchedJobs } from '../../../src/application/background-jobs.ts'

function run(line: string) {
  const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', line], { encoding: 'utf8' })
  return { status, stdout, failedWith: failedJobIn(stderr)?.code }
}

describe('the background jobs of a command line', () => {
  it.each([
    'sh -c "exit 3" & wait',
    'true && sh -c "exit 3" 2>&1&wait',
    'true & (exit 3) & wait',
    'echo a | cat; env exec=1 sh -c "exit 3" &\nwait',
    '{ true; sh -c "exit 3"; } & wait; exec true',
  ])('end %j when one fails', (line) => {
    expect([hasUnwatchedJob(line), run(withWatchedJobs(line))]).toMatchObject([false, { status: null, failedWith: 3 }])
  })

  it.each([
    'echo a & wait; echo b',
    `echo 'a & b' "c \\" & d" e\\&f \${NONE:-g&h} 2>&1`,
    'false && echo a || echo b',
    'echo $((6 & 3)) "$(echo "a & b")" # & c',
    'cat <<END\na & b\nEND',
  ])('leave the meaning of %j as it is', (line) => {
    expect(run(withWatchedJobs(line))).toEqual(run(line))
  })

  it.each([
    ['worker & pid=$!; server; kill $pid', true],
    ['exec worker 2>&1 & server', true],
    ['worker | tee log & server', true],
    ['worker --host $(hostname) & server', true],
    ['bundle exec worker & exec server | tee log', false],
    ['migrate && exec server --host $(hostname) 2>&1', false],
  ])('of %j are unwatched: %s', (line, isUnwatched) => {
    expect(hasUnwatchedJob(line)).toBe(isUnwatched)
  })
})
