/** Adds the user's application to a mode with real servers: its settings, and its copies as helper processes. */

import { APP_SETTINGS, AppSpecError, appIds, appSpecOf, hasApp } from '../../../application/app-spec.ts'
import { findUnsuppliedVariable } from '../../../application/stores.ts'
import type { HelperKind, Mode, Settings } from '../../../protocol/mode.ts'
import { withHttpWorkload } from '../http-mode.ts'

const APP_KIND: HelperKind = { letter: 'a', name: 'app', redundant: true }

/** `defaults` are the settings of the application that a service file names. */
export function withApplication(mode: Mode, defaults: Settings = {}): Mode {
  const { topology, display } = mode
  return {
    ...mode,
    settings: [...mode.settings, ...APP_SETTINGS.map((spec) => ({ ...spec, defaultValue: defaults[spec.name] ?? spec.defaultValue }))],
    validateSettings: (settings, nodes) => mode.validateSettings?.(settings, nodes) ?? findAppProblem(settings, defaults, mode.driver),
    forSettings(settings) {
      const { write = null, read = null, copies = 1, hasWorker } = appSpecOf(settings) ?? {}
      return write === null
        ? this
        : withHttpWorkload(this, { isApplication: true, copies: appIds(settings), hasWorker, write, read }, copies)
    },
    topology: {
      ...topology,
      helperKinds: [...(topology?.helperKinds ?? []), APP_KIND],
      helpers: (settings) => [...(topology?.helpers?.(settings) ?? []), ...appIds(settings)],
    },
    display: {
      ...display,
      describeEvent: (id, event) =>
        event.type === 'output' ? `${id}: ${String(event.text)}` : (display?.describeEvent?.(id, event) ?? null),
    },
  }
}

function findAppProblem(settings: Settings, defaults: Settings, driver: string | undefined): string | null {
  if (!hasApp(settings) && !hasApp(defaults) && settings['app-dir'] === 'auto') {
    const stray = ['app-write', 'app-read', 'app-env', 'app-stores', 'app-login'].find((name) => (settings[name] ?? 'none') !== 'none')
    return stray === undefined ? null : `${stray} needs the setting "app", which is the command that starts your application`
  }
  try {
    const { write = null, read = null, ready, env = {}, login = [] } = appSpecOf(settings) ?? {}
    const unsupplied = findUnsuppliedVariable(env, driver)
    if (unsupplied !== null) return unsupplied
    if (ready === 'none' && login.some(({ source }) => 'path' in source))
      return 'app-login sends HTTP requests, so app-ready cannot be none. Set app-ready to "port", or to a path such as /health'
    if (write === null) return read === null ? null : 'app-read needs the setting app-write, such as "POST /orders/{id}"'
    return ready === 'none'
      ? 'app-write sends HTTP requests, so app-ready cannot be none. Set app-ready to "port", or to a path such as /health'
      : null
  } catch (error) {
    if (error instanceof AppSpecError) return error.message
    throw error
  }
}
