// The web console is plain ES modules for browsers.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
  js.configs.recommended,
  {
    languageOptions: { sourceType: 'module', globals: globals.browser },
    rules: {
      // The console removes control characters from users' text.
      'no-control-regex': 'off',
      // It does not count "??=" as a use.
      'no-unused-private-class-members': 'off',
    },
  },
];
