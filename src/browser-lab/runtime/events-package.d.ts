/** The package `events` is Node's module for browsers, and has no types of its own. */
declare module 'events/events.js' {
  export { EventEmitter } from 'node:events'
}
