import { render } from "preact";
import { startSession } from "./session.js";
import { Shell } from "./shell/shell.jsx";
import "./style.css";

startSession();
render(<Shell />, document.getElementById("page") as HTMLElement);
