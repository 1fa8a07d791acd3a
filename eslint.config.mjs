// The rules for our JavaScript. The scripts of a web page share their top-level names.
import js from "@eslint/js";
import {defineConfig} from "eslint/config";
import globals from "globals";

export default defineConfig([
  js.configs.recommended,
  {
    files: ["**/*.js"],
    languageOptions: {sourceType: "script", globals: globals.browser},
    rules: {"no-unused-vars": ["error", {vars: "local", caughtErrors: "none"}]},
  },
  {
    files: ["{examples,scripts,tests}/**/*.js"],
    languageOptions: {sourceType: "commonjs", globals: globals.node},
  },
]);
