/** The page's colour scheme: the user's choice, or else the system's. */
import { useLayoutEffect, useState } from 'preact/hooks'
import type { ColourScheme } from '../../messages.ts'
import { applyScheme, preferredScheme, SYSTEM_IS_DARK, storeScheme } from '../preferences.ts'
import { useClient } from '../use-lab.ts'

export function useScheme(): readonly [ColourScheme, (scheme: ColourScheme) => void] {
  const client = useClient()
  const [scheme, setScheme] = useState(preferredScheme)
  useLayoutEffect(() => {
    const follow = (): void => setScheme(preferredScheme())
    SYSTEM_IS_DARK.addEventListener('change', follow)
    return () => SYSTEM_IS_DARK.removeEventListener('change', follow)
  }, [])
  useLayoutEffect(() => {
    applyScheme(scheme)
    client.setScheme(scheme)
  }, [client, scheme])
  const choose = (chosen: ColourScheme): void => {
    storeScheme(chosen)
    setScheme(chosen)
  }
  return [scheme, choose]
}
