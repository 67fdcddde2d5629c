import { describe, expect, it } from 'vitest'
import { appSettingsOf } from '../../../src/application/app-description.ts'
import { type AppSpec, appSpecOf } from '../../../src/application/app-spec.ts'
import { DRIVER_VARIABLES, findUnsuppliedVariable, otherStoresOf, STORE_VARIABLES } from '../../../src/application/stores.ts'
import { postgresEnvironment } from '../../../src/drivers/servers/postgres/environment.ts'
import { redisEnvironment } from '../../../src/drivers/servers/redis/environment.ts'
import type { CallerAddresses, ServerHost } from '../../../src/drivers/servers/types.ts'

const specOf = (keys: object) => appSpecOf(appSettingsOf({ start: 'x', ...keys })) as AppSpec

describe('the stores of an application', () => {
  it.each([
    [{}, 'postgres', []],
    [{ env: { DB: '{DATABASE_URL}', CACHE: '{REDIS_URL}/2' } }, 'postgres', ['redis']],
    [{ env: { DB: '{DATABASE_URL}', CACHE: '{REDIS_URL}/2' } }, 'redis', ['postgres']],
    [{ env: { CONFIG: '{"db": "{PGHOST}", "cache": {REDIS_PORT}}' } }, 'etcd', ['postgres', 'redis']],
    [{ env: { A: '{{REDIS_URL}}', B: '{OTHER}', REDIS_URL: 'none' } }, 'postgres', []],
    [{ stores: ['postgres', 'redis'] }, 'redis', ['postgres']],
    [{ stores: 'redis, postgres' }, 'postgres', ['redis']],
  ])('%j in %s mode also needs %j', (keys, driver, expected) => {
    expect(otherStoresOf(specOf(keys), driver)).toEqual(expected)
  })

  it.each([['mysql'], [['redis', 'mysql']], [''], [[['redis']]], [{ redis: true }]])('refuses the stores %j', (stores) => {
    expect(() => specOf({ stores })).toThrow(expect.objectContaining({ key: 'stores' }))
  })

  it.each([
    ['{REDIS_SENTINELS}', 'postgres', true],
    ['{REDIS_SENTINELS}', 'redis', false],
    ['x{ETCD_ENDPOINTS}', 'redis', true],
    ['{{REDIS_SENTINELS}} {name} {}', 'postgres', false],
  ])('%s in %s mode is refused: %s', (value, driver, isRefused) => {
    expect(findUnsuppliedVariable({ A: value }, driver) !== null).toBe(isRefused)
  })

  it('knows each variable that the systems supply', async () => {
    const address = { host: '127.0.0.1', port: 1 }
    const addresses: CallerAddresses = { writer: address, nodes: [address], reader: async () => address, of: async () => address }
    const redis = await redisEnvironment(addresses, { helpers: ['s1'], password: 'x' } as unknown as ServerHost)
    const sentinel = DRIVER_VARIABLES.flatMap(({ driver, names }) => (driver === 'redis' ? names : []))
    expect(Object.keys(redis)).toEqual([...STORE_VARIABLES.redis, ...sentinel])
    expect(Object.keys(await postgresEnvironment(addresses, 'x', 'x'))).toEqual(STORE_VARIABLES.postgres)
  })
})
