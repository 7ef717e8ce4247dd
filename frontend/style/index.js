import "./widgets.css";
import "./dock.css";
import "./notebook.css";
import "./backup.css";
