/** The built-ins of Node 26 that the worker's code uses, and that the oldest supported browsers lack. */
import 'core-js/modules/es.symbol.dispose.js'
import 'core-js/modules/es.symbol.async-dispose.js'
import 'core-js/modules/es.suppressed-error.constructor.js'
import 'core-js/modules/es.async-disposable-stack.constructor.js'
import 'core-js/modules/es.map.get-or-insert.js'
import 'core-js/modules/es.map.get-or-insert-computed.js'
import 'core-js/modules/es.weak-map.get-or-insert.js'
import 'core-js/modules/es.weak-map.get-or-insert-computed.js'
