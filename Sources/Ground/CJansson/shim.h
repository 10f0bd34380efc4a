#pragma once
#include <jansson.h>
#include <string.h>
