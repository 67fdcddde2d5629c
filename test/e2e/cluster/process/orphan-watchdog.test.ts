import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { processStarter } from '../../../../src/cluster/process/execa-spawn.ts'
import { OrphanWatchdog } from '../../../../src/cluster/process/orphan-watchdog.ts'
import { isAlive } from '../../../cluster/is-alive.ts'
import { until } from '../../../wait.ts'

const start = await processStarter()

function sleeper(): number {
  const child = start(['sleep', '60'], { stdio: 'ignore', detached: true, env: process.env })
  onTestFinished(() => void child.kill('SIGKILL'))
  if (child.pid === undefined) throw new Error('no sleep on this system')
  return child.pid
}

test('close kills registered processes, including stopped ones, and spares unregistered ones', async () => {
  const watchdog = new OrphanWatchdog(start, () => {})
  const [running, stopped, removed] = [sleeper(), sleeper(), sleeper()]
  for (const pid of [running, stopped, removed]) watchdog.add(pid)
  process.kill(stopped, 'SIGSTOP')
  watchdog.remove(removed)
  await watchdog.close()
  await until('the listed ones are dead', () => !isAlive(running) && !isAlive(stopped))
  expect(isAlive(removed)).toBe(true)
})

test('a pid is not confused with another pid that contains its digits', async () => {
  const watchdog = new OrphanWatchdog(start, () => {})
  const kept = sleeper()
  watchdog.add(kept)
  watchdog.remove(Number(String(kept).slice(0, -1)))
  watchdog.add(Number(`${kept}9`) + 4_000_000)
  watchdog.remove(Number(`${kept}9`) + 4_000_000)
  await watchdog.close()
  await until('it is dead', () => !isAlive(kept))
})

test('the watchdog survives SIGINT, SIGTERM, SIGHUP and SIGQUIT', async () => {
  const lost: string[] = []
  const watchdog = new OrphanWatchdog(start, (why) => lost.push(why))
  const pid = watchdog.pid ?? 0
  const child = sleeper()
  watchdog.add(child)
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) process.kill(pid, signal)
  watchdog.remove(child)
  watchdog.add(child)
  expect(watchdog.pid).toBe(pid)
  await watchdog.close()
  await until('it is dead', () => !isAlive(child))
  expect(lost).toEqual([])
})

test('a killed watchdog is replaced, and the replacement tracks every pid', async () => {
  const lost: string[] = []
  const watchdog = new OrphanWatchdog(start, (why) => lost.push(why))
  const before = sleeper()
  watchdog.add(before)
  const first = watchdog.pid ?? 0
  process.kill(first, 'SIGKILL')
  const between = sleeper()
  watchdog.add(between)
  await until('it is replaced', () => watchdog.pid !== first)
  expect(lost).toEqual(['the watchdog died and was replaced'])
  await watchdog.close()
  await until('both are dead', () => !isAlive(before) && !isAlive(between))
})

test('close kills every process of a registered process group', async () => {
  const watchdog = new OrphanWatchdog(start, () => {})
  const leader = start(['/bin/sh', '-c', 'sleep 60 & echo $!; wait'], {
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
    env: process.env,
  })
  onTestFinished(() => void leader.kill('SIGKILL'))
  const { pid, stdout } = leader
  if (pid === undefined || stdout === null) throw new Error('no shell on this system')
  const child = Number(await once(stdout, 'data'))
  expect(isAlive(child)).toBe(true)
  watchdog.addGroup(pid)
  await watchdog.close()
  await until('the leader and its child are dead', () => !isAlive(pid) && !isAlive(child))
})
