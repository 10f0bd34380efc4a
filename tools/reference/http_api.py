"""The page of the HTTP API, from its OpenAPI description."""
import json

import yaml

from common import TOP, code, linked, table

API = yaml.safe_load((TOP / "docs/local-api.yaml").read_text())


def resolved(item):
    if "$ref" not in item:
        return item
    *_, kind, name = item["$ref"].split("/")
    return API["components"][kind][name]


def link(reference):
    name = reference["$ref"].split("/")[-1]
    return f"[{name}](#{name.lower()})"


def description(item):
    return linked(item.get("description", "").strip())


def literals(values):
    return code(*(value if isinstance(value, str) else json.dumps(value) for value in values))


def type_of(schema):
    if "$ref" in schema:
        return link(schema)
    if "oneOf" in schema:
        return " or ".join(map(type_of, schema["oneOf"]))
    if "items" in schema:
        return "array of " + type_of(schema["items"])
    if isinstance(schema.get("additionalProperties"), dict):
        return "map of " + type_of(schema["additionalProperties"])
    kind = schema.get("type", "any")
    text = literals(schema["enum"]) if "enum" in schema else kind if isinstance(kind, str) else " or ".join(kind)
    if schema.get("additionalProperties"):
        text += " with further fields"
    if "examples" in schema:
        text += ", such as " + literals(schema["examples"])
    return text + (f" (default: {literals([schema['default']])})" if "default" in schema else "")


def fields(schema, path=""):
    """Yields a table row for each field, including nested ones such as `members[].name`."""
    for alternative in schema.get("oneOf", []):
        yield from fields(alternative, path)
    if "items" in schema:
        yield from fields(schema["items"], path + "[]")
    for name, field in schema.get("properties", {}).items():
        full_name = f"{path}.{name}".lstrip(".")
        yield code(full_name), type_of(field), "yes" if name in schema.get("required", []) else "", description(field)
        yield from fields(field, full_name)


def field_table(schema):
    return table(["Field", "Type", "Required", "Meaning"], fields(schema))


def message(title, item):
    """Describes a request body or a response."""
    content = item.get("content", {})
    formats = "; ".join(code(name) + (", " + type_of(body["schema"]) if "schema" in body else "") for name, body in content.items())
    text = link(item) if "$ref" in item else description(item)
    yield f"**{title}**" + (f" ({formats})" if formats else "") + (f": {text}" if text else "")
    for body in content.values():
        yield description(body.get("schema", {}))
        yield field_table(body.get("schema", {}))


def request(operation, shared):
    """Describes one method of a path. `shared` is what all of the path's methods have in common."""
    yield linked(operation["summary"].strip().removesuffix(".")) + "."
    yield description(shared)
    yield description(operation)
    yield table(["Parameter", "In", "Type", "Required", "Meaning"], [
        (code(item["name"]), item["in"], type_of(item["schema"]), "yes" if item.get("required") else "", description(item))
        for item in map(resolved, shared.get("parameters", []) + operation.get("parameters", []))])
    if "requestBody" in operation:
        yield from message("Request body", operation["requestBody"])
    responses = operation["responses"]
    for status, response in responses.items():
        yield from message(f"Status {status}" if status != "default" else "Otherwise" if len(responses) > 1 else "Response", response)


def page():
    yield "# HTTP API"
    yield description(API["info"])
    yield "[local-api.yaml](../local-api.yaml) has the same information in OpenAPI format."
    yield "## Requests"
    for path, shared in API["paths"].items():
        for method, operation in shared.items():
            if method not in ("description", "parameters"):
                yield f"### `{method.upper()} {path}`"
                yield from request(operation, shared)
    yield "## Common responses"
    for name, response in API["components"]["responses"].items():
        yield f"### {name}"
        yield from message("Response", response)
    yield "## Types"
    for name, schema in API["components"]["schemas"].items():
        yield f"### {name}"
        yield description(schema)
        yield f"Type: {type_of(schema)}."
        yield field_table(schema)
