"""Harmless CIB changes. Each sets or removes a cluster property of its own, so that its presence can be checked later."""
import xml.etree.ElementTree as ElementTree

PROPERTIES = "chaos"


def setting(name, value="1"):
    """Returns the local API operation that sets a property."""
    pair = f'<nvpair id="{name}" name="{name}" value="{value}"/>'
    return {"op": "modify", "section": "crm_config", "allow_create": True,
            "xml": f'<crm_config><cluster_property_set id="{PROPERTIES}">{pair}</cluster_property_set></crm_config>'}


def removing(name):
    return {"op": "delete", "xpath": f"//nvpair[@id='{name}']"}


def removing_all():
    return {"op": "delete", "xpath": f"//cluster_property_set[@id='{PROPERTIES}']"}


def values(document):
    """Returns all name/value pairs of a CIB."""
    return {value.get("name"): value.get("value") for value in ElementTree.fromstring(document).iter("nvpair")}
